# Причины, которые определяются только по логам, и их исправления.
diagnosis.bad-config.proxy.title: "между участниками стоит HTTP-прокси"
diagnosis.bad-config.proxy.said: "вместо других участников отвечает HTTP-прокси"
diagnosis.bad-config.proxy.why: "Задан HTTPS_PROXY, поэтому процесс подключается к другим участникам через HTTP-прокси. Прокси отклоняет соединения или недоступен."
diagnosis.do.exempt-from-proxy: "Добавьте адреса всех участников или их подсеть в NO_PROXY там, где задан HTTPS_PROXY (юнит, его env-файл, /etc/default/k3s, /etc/environment)."
