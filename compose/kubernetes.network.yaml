# A part of kustomization.yaml. It closes the peer port and Redis to other pods. Of a node's pod, only the public port stays open.

apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: restreplicas
spec:
  podSelector:
    matchLabels: { app: restreplicas }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8081 }]
    - ports: [{ port: 9081 }]
      from:
        - podSelector:
            matchLabels: { app: restreplicas }
        # The Job of kubernetes.restore.yaml. If it were shut out, it would take running nodes for stopped.
        - podSelector:
            matchLabels: { app: restreplicas-restore }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: restreplicas-redis
spec:
  podSelector:
    matchLabels: { app: restreplicas-redis }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 6379 }]
      from:
        - podSelector:
            matchLabels: { app: restreplicas }
