# The objects that a cluster must still have after every repair.
kubectl create namespace shop
kubectl -n shop create deployment web --image=web --replicas=2
kubectl -n shop expose deployment web --port 80
kubectl -n shop create secret generic db --from-literal=password=seeded
kubectl -n shop create configmap settings --from-literal=currency=EUR
kubectl -n shop create serviceaccount app
kubectl -n shop create role reader --verb=get --resource=pods
kubectl -n shop create rolebinding reader --role=reader --serviceaccount=shop:app
kubectl -n shop create cronjob nightly --image=report --schedule='0 3 * * *'
kubectl -n shop wait --for=jsonpath='{.status.replicas}'=2 deployment/web --timeout=2m
