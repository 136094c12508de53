# Three replicas in Kubernetes, the Redis for their lease, and one address for clients: docs/operate/kubernetes.md.
# By itself, this file is for trials. For production, kustomization.yaml builds on it.

apiVersion: v1
kind: Service
metadata:
  name: restreplicas
spec:
  # One DNS name for each replica. The names must resolve before the pods are ready, because replicas become ready only after they find each other.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: restreplicas }
  ports:
    - { name: clients, port: 8081 }
    - { name: peers, port: 9081 }
---
apiVersion: v1
kind: Service
metadata:
  name: restreplicas-clients
spec:
  # Any replica that is ready takes any request, and passes writes on to the leader.
  selector: { app: restreplicas }
  ports:
    - { name: http, port: 80, targetPort: clients }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: restreplicas
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: restreplicas }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: restreplicas
spec:
  serviceName: restreplicas
  replicas: 3
  # The first start needs all replicas at the same time. Begin an upgrade only while all are ready: docs/operate/kubernetes.md.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: restreplicas }
  template:
    metadata:
      labels: { app: restreplicas }
    spec:
      # Long enough for preStop, and then for the replica to hand over its leadership and close its file.
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      # Names with two dots are resolved as they are, without trying each search domain first.
      dnsConfig: { options: [{ name: ndots, value: "2" }] }
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654
        # Otherwise each start would give the group access to all files, including the replica's own folder.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: restreplicas }
      containers:
        - name: restreplicas
          # Insert the release's tag before you apply this file. Without a tag, any restart of a pod may upgrade it.
          image: registry.example.org/restreplicas
          # No limits: a node pauses whenever it has used its quota of the processor. docs/operate/containers.md names the smallest size.
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          ports:
            - { name: clients, containerPort: 8081 }
            - { name: peers, containerPort: 9081 }
          envFrom:
            # From kubernetes.backups.yaml, if you have applied it.
            - configMapRef: { name: restreplicas-backups, optional: true }
          env:
            - name: Node__Name
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - { name: Node__PublicUrl, value: "http://$(Node__Name).restreplicas.$(NAMESPACE).svc.cluster.local:8081" }
            - { name: Node__PublicListen, value: "http://0.0.0.0:8081" }
            - { name: Node__PeerUrl, value: "http://$(Node__Name).restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Node__PeerListen, value: "http://0.0.0.0:9081" }
            # The group has access to the volume's root folder; this subfolder is private to the replica.
            - { name: Node__DataDirectory, value: /data/replica }
            - { name: Cluster__Name, value: restreplicas }
            - { name: Cluster__SecretFile, value: /run/restreplicas/secret }
            - { name: Cluster__Voters__restreplicas-0, value: "http://restreplicas-0.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Cluster__Voters__restreplicas-1, value: "http://restreplicas-1.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Cluster__Voters__restreplicas-2, value: "http://restreplicas-2.restreplicas.$(NAMESPACE).svc.cluster.local:9081" }
            - { name: Access__KeysFile, value: /run/restreplicas/keys.json }
            - { name: Lease__Redis__0, value: "restreplicas-redis.$(NAMESPACE).svc.cluster.local:6379" }
            - { name: Writes__OnFollower, value: Forward }
            - { name: Reads__Current, value: "true" }
          # A pod leaves its Service when it is told to stop, but other machines learn that later. Until then it must accept requests.
          lifecycle:
            preStop: { exec: { command: [sleep, "5"] } }
          # Not /health/ready: a pod with a new volume passes that before it votes, and stopping the next pod would lose the majority.
          readinessProbe:
            httpGet: { path: /health/joined, port: clients }
            # DNS caches keep a replaced pod's old address for 30 seconds. Until then some pods cannot reach it, so the next one must not stop.
            initialDelaySeconds: 30
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          volumeMounts:
            - { name: data, mountPath: /data }
            # Mounted as a folder: a single mounted file would not be updated when the secret changes.
            - { name: secrets, mountPath: /run/restreplicas, readOnly: true }
      volumes:
        - name: secrets
          secret: { secretName: restreplicas }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: restreplicas-redis
spec:
  selector: { app: restreplicas-redis }
  ports:
    - { port: 6379 }
---
# No persistence: Redis holds only the lease, which is useless after a restart.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: restreplicas-redis
spec:
  selector:
    matchLabels: { app: restreplicas-redis }
  template:
    metadata:
      labels: { app: restreplicas-redis }
    spec:
      containers:
        - name: redis
          image: redis:7-alpine
          args: ["redis-server", "--save", "", "--appendonly", "no"]
          securityContext:
            runAsNonRoot: true
            runAsUser: 999 # the image's user redis
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          resources:
            requests: { cpu: 50m, memory: 32Mi }
          ports:
            - { containerPort: 6379 }
