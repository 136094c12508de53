# Backups in an S3 bucket for kubernetes.yaml, whose pods read these settings when they start: docs/operate/kubernetes.md.
# Fill in the bucket, its endpoint and region, and the id of the access key. The two files come from the secret "restreplicas".

apiVersion: v1
kind: ConfigMap
metadata:
  name: restreplicas-backups
data:
  Backups__To: s3://YOUR-BUCKET/restreplicas
  Backups__S3Endpoint: https://s3.example.org
  Backups__S3Region: us-east-1
  Backups__S3AccessKey: YOUR-ACCESS-KEY
  Backups__S3SecretFile: /run/restreplicas/s3-secret
  Backups__KeyFile: /run/restreplicas/backup.key
