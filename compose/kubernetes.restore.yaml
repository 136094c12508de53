# Restores the newest backup into a new volume for the pod restreplicas-0: docs/operate/kubernetes.md#restore.
# Apply it only for a restore, with the image of the pods. It is no part of kustomization.yaml.

apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-restreplicas-0
  labels: { app: restreplicas }
# As in the volumeClaimTemplates of kubernetes.yaml. If you have changed those, change this, too.
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 10Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: restreplicas-restore
spec:
  backoffLimit: 0
  template:
    metadata:
      # Not the label of the nodes, whose Services would then send requests here.
      labels: { app: restreplicas-restore }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      dnsConfig: { options: [{ name: ndots, value: "2" }] }
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: restore
          image: registry.example.org/restreplicas
          # The name is that of the pod that will own the volume. Add options here, such as --at.
          args: [recover, --name, restreplicas-0, --data, /data/replica, --from, "$(Backups__To)"]
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          envFrom:
            - configMapRef: { name: restreplicas-backups, optional: true } # a surviving volume needs no backups
          env:
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - { name: Cluster__Name, value: restreplicas }
            # The Job refuses while one of these ports is open, with or without TLS. It needs all voters, so add a line for each further one.
            - { name: Cluster__Voters__restreplicas-0, value: "http://restreplicas-0.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Cluster__Voters__restreplicas-1, value: "http://restreplicas-1.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Cluster__Voters__restreplicas-2, value: "http://restreplicas-2.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Cluster__Voters__restreplicas-3, value: "http://restreplicas-3.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Cluster__Voters__restreplicas-4, value: "http://restreplicas-4.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /run/restreplicas, readOnly: true }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data-restreplicas-0 }
        - name: secrets
          secret: { secretName: restreplicas, defaultMode: 288 } # 0440
