using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.Operations.Administration;

/// <summary>Says how to keep a removed node out: any node that has the secret can join as a learner.</summary>
internal static class RemovalAdvice
{
    public static string For(string name, ClusterFolder? folder)
    {
        var stop = $"""
            {name} is removed, but it gets all writes whenever it runs. Stop it for good, on its machine:
              sudo systemctl disable --now restreplicas
            """;
        if (folder is null)
        {
            return $"""
                {stop}
                Then delete its data and its copy of the cluster's secret. If you cannot, replace the secret (docs/operate/security.md).
                In a cluster's folder: {SecretChange.Command}
                """;
        }

        return $"""
            {stop}
              sudo rm -r {SystemdService.SettingsDirectory} {SystemdService.DataDirectory} /etc/systemd/system/restreplicas.service*
            Also delete all copies of its folder, which has the cluster's secrets: here, {name}/.
            Take it out of your balancer and your clients' settings now. Whenever it runs, it answers reads with the data that it has.
            If you cannot reach the machine, or a copy may remain, change the secret. Run 'cluster deploy' after each command:
              {SecretChange.Command}
              {SecretChange.Command} --finish

            """;
    }
}
