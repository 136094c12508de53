# One image for every replica. Build it from the repository's root: docker build -f compose/Dockerfile .
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
# The files for dotnet restore come first, so that its layer stays cached when the code changes.
COPY global.json Directory.Build.props Directory.Build.targets Directory.Packages.props ./
COPY src/RestReplicas.Protocol/RestReplicas.Protocol.csproj src/RestReplicas.Protocol/
COPY src/RestReplicas/RestReplicas.csproj src/RestReplicas/JavaScriptClient.targets src/RestReplicas/
COPY src/BannedSymbols.txt src/CompileAhead.targets src/Crossgen.targets src/ThirdPartyNotices.targets src/CollectNotices.cs src/
RUN dotnet restore src/RestReplicas
COPY .editorconfig* appsettings.json ./
COPY src/RestReplicas.Protocol src/RestReplicas.Protocol
COPY src/RestReplicas.JavaScript src/RestReplicas.JavaScript
COPY src/RestReplicas src/RestReplicas
# The version is the number of commits.
COPY .git .git
RUN dotnet publish src/RestReplicas --no-restore --configuration Release --output /app

FROM mcr.microsoft.com/dotnet/aspnet:10.0
WORKDIR /app
COPY --from=build /app .
# The image's own user, who owns the data and nothing else. Given by number, so that Kubernetes knows that it is not root.
RUN mkdir -m 700 /data /secured && chown $APP_UID /data /secured
USER $APP_UID
VOLUME /data
ENV Node__DataDirectory=/data
ENTRYPOINT ["dotnet", "RestReplicas.dll"]
