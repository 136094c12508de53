extends:
  - recommended
rules:
  info-license: off # the project has not chosen one yet
  no-ambiguous-paths: off # no name is '_' and lower-case letters, as the patterns of the parameters say, so /v1/books/_changes is one route's
