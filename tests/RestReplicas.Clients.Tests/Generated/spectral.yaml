extends: ["spectral:oas"]
rules:
  info-contact: off # whoever runs the cluster, whom the document does not know
