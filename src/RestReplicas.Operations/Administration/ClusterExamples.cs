namespace RestReplicas.Operations.Administration;

/// <summary>The examples in the help of <c>cluster</c> and of its smaller commands.</summary>
internal static class ClusterExamples
{
    public const string Overview = """
        Examples:
          restreplicas cluster init n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3 --backups /mnt/backups --output shop

        In that folder:
          restreplicas cluster deploy    brings the folder and this program to the machines
          restreplicas cluster status    exits with 0 only if all is well

        Each command has its own --help.
        """;

    public const string Status = """
        Examples:
          restreplicas cluster status    in the cluster's folder; exits with 0 only if all is well
          restreplicas cluster status --nodes https://10.0.0.1:8081 --key-file admin.key --authority authority.pem
        """;

    public const string Add = """
        Examples:
          restreplicas cluster add n4=10.0.0.4 --voter    in the cluster's folder; then deploy
        """;

    public const string Promote = """
        Examples:
          restreplicas cluster promote n4    if it was added without --voter
        """;

    public const string Remove = """
        Examples:
          restreplicas cluster remove n4
        """;

    public const string Transfer = """
        Examples:
          restreplicas cluster transfer n2
        """;

    public const string Renew = """
        Examples:
          restreplicas cluster renew                before certificates expire
          restreplicas cluster renew n3=10.0.0.5    n3 has a new address
          restreplicas cluster renew --balancer db.example.org=10.0.0.6
        """;

    public const string ChangeSecret = """
        Examples:
          restreplicas cluster change-secret             then deploy
          restreplicas cluster change-secret --finish    then deploy again
        """;

    public const string FinishUpgrade = """
        Examples:
          restreplicas cluster finish-upgrade    when all nodes run the new release
        """;
}
