# One image for every replica. Build it from the repository's root: docker build -f compose/Dockerfile .
# The program is compiled for the target on the builder's own processor, and the last stage runs no command. So no emulation is needed.
FROM --platform=${BUILDPLATFORM:-linux} mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
# The files for dotnet restore come first, so that its layer stays cached when the code changes.
COPY global.json Directory.Build.props Directory.Build.targets Directory.Packages.props ./
COPY src/Build src/Build
COPY src/RestReplicas.Protocol/*.csproj src/RestReplicas.Protocol/
COPY src/RestReplicas.Client/*.csproj src/RestReplicas.Client/
COPY src/RestReplicas.Operations/*.csproj src/RestReplicas.Operations/
COPY src/RestReplicas/*.csproj src/RestReplicas/*.targets src/RestReplicas/
COPY src/RestReplicas.Local/*.csproj src/RestReplicas.Local/*.targets src/RestReplicas.Local/
# The program is compiled ahead, together with .NET. That takes minutes, and halves the processor time of each start.
# Only BuildKit sets TARGETARCH. Without it, the target is the builder's processor.
ARG TARGETARCH
ENV TARGET="--os linux ${TARGETARCH:+--arch $TARGETARCH} -p:Configuration=Release -p:SelfContained=true -p:PublishReadyToRunComposite=true"
RUN dotnet restore src/RestReplicas.Local $TARGET
COPY .editorconfig* appsettings.json ./
COPY compose compose
COPY src src
# The version is the number of commits, unless VERSION is given. A pattern may match nothing, but COPY needs one file that exists.
COPY global.json .gi[t] .git/
ARG VERSION
RUN dotnet publish src/RestReplicas.Local --no-restore --output /app $TARGET ${VERSION:+-p:Version=$VERSION}
# The server's own entry point gets the tool's list of libraries and its runtime settings.
# The commands are scripts for bash, because sh drops variables with a hyphen, such as Cluster__Voters__restreplicas-0.
RUN cp /app/RestReplicas.Local.deps.json /app/RestReplicas.deps.json \
    && cp /app/RestReplicas.Local.runtimeconfig.json /app/RestReplicas.runtimeconfig.json \
    && mkdir -p /volumes /commands && mkdir -m 700 /volumes/data /volumes/secured \
    && printf '#!/bin/bash\nexec dotnet /app/RestReplicas.Local.dll "$@"\n' > /commands/restreplicas \
    && cp compose/check-health.sh /commands/restreplicas-health \
    && chmod 755 /commands/*

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /app .
COPY --from=build /commands /usr/bin/
# The image's own user, who owns the data and nothing else. Given by number, so that Kubernetes knows that it is not root.
COPY --from=build --chown=$APP_UID /volumes /
USER $APP_UID
VOLUME /data
ENV Node__DataDirectory=/data
# There is no HEALTHCHECK: platforms hide an unhealthy container from its peers, which it needs to become healthy.
ENTRYPOINT ["dotnet", "RestReplicas.dll"]
