# kubernetes.yaml for production: with TLS, on separate machines, and with closed internal ports.
# Do not apply this folder itself. Your own folder adds the image's tag and the secrets: docs/operate/kubernetes.md.
# Names, selectors and volumes stay as they are, so that a cluster from kubernetes.yaml can move here.

apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes.yaml
  - kubernetes.network.yaml
patches:
  - target: { kind: Service, name: restreplicas-clients }
    patch: |
      - { op: replace, path: /spec/ports, value: [{ name: https, port: 443, targetPort: clients }] }

  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: restreplicas-redis }
      spec:
        template:
          spec:
            automountServiceAccountToken: false

  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: restreplicas }
      spec:
        template:
          spec:
            automountServiceAccountToken: false
            affinity:
              podAntiAffinity:
                # A mere preference would let a drain put two voters on one machine, and they would stay there.
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels: { app: restreplicas }
                preferredDuringSchedulingIgnoredDuringExecution:
                  - weight: 100
                    podAffinityTerm:
                      topologyKey: topology.kubernetes.io/zone
                      labelSelector:
                        matchLabels: { app: restreplicas }
            containers:
              - name: restreplicas
                env:
                  # Kustomize moves a patch's variables to the front, and $(…) finds only earlier ones. So these two are named here, too.
                  - name: Node__Name
                  - name: NAMESPACE
                  - { name: Node__PublicUrl, value: "https://$(Node__Name).restreplicas.$(NAMESPACE).svc.cluster.local:8081" }
                  - { name: Node__PublicListen, value: "https://0.0.0.0:8081" }
                  - { name: Node__PeerUrl, value: "https://$(Node__Name).restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
                  - { name: Node__PeerListen, value: "https://0.0.0.0:9081" }
                  - { name: Cluster__Voters__restreplicas-0, value: "https://restreplicas-0.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
                  - { name: Cluster__Voters__restreplicas-1, value: "https://restreplicas-1.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
                  - { name: Cluster__Voters__restreplicas-2, value: "https://restreplicas-2.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
                  - { name: Tls__Certificate, value: /run/restreplicas/tls.pem }
                  - { name: Tls__Key, value: /run/restreplicas/tls.key }
                  - { name: Tls__Authority, value: /run/restreplicas/authority.pem }
                # A pod that is cut off leaves the Service, and counts against the disruption budget. The bound outlasts a failover.
                readinessProbe:
                  httpGet: { path: "/health/joined?maxStaleness=10000", scheme: HTTPS }
            volumes:
              - name: secrets
                secret: { defaultMode: 288 } # 0440
