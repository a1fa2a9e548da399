level: 2
task: starvault-sealed
causes: [vault-sealed]
repairs: [unseal]
text:
  en:
    title: "etcd is healthy, but no one can log in"
    goal: "Make logins work again, and change nothing that is healthy."
    story: |
      02:10  change #5120  Control-plane packages updated, services restarted.
      02:25  anna          My login fails. The password is right.
      02:26  boris         Same here, and for everyone on my team.
      02:28  monitoring    etcd: 3 of 3 members healthy.
      02:30  manager       It's always etcd. Restart it, or restore the backup!
    debrief: >-
      StarVault keeps the accounts in its own encrypted storage, and starts sealed after every restart. Each node
      needs enough unseal shares before it serves logins. Restarting etcd changes nothing, and a restore also loses
      newer writes. Keep the shares where you can reach them without logging in.
  ru:
    title: "etcd исправен, но никто не может войти"
    goal: "Верните вход и не трогайте то, что исправно."
    story: |
      02:10  работы #5120  Пакеты control plane обновлены, службы перезапущены.
      02:25  anna          Не могу войти. Пароль верный.
      02:26  boris         У меня то же самое, и у всей команды.
      02:28  monitoring    etcd: исправны 3 из 3.
      02:30  manager       Это опять etcd. Перезапусти или восстанови из бэкапа!
    debrief: >-
      StarVault хранит учётные записи в своём зашифрованном хранилище и после каждого перезапуска запечатан. Чтобы вход
      заработал, каждому узлу нужны части ключа. Перезапуск etcd ничего не меняет, а восстановление ещё и теряет
      новые записи. Храните части ключа там, где они доступны без входа.
