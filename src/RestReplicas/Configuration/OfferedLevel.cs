namespace RestReplicas.Configuration;

/// <summary>
/// The newest level that this process offers to its cluster, and whose files it opens. While <see cref="ClusterLevel.Newest"/> is still
/// being developed, only tests get it: its format cannot change once a release has offered it.
/// </summary>
internal static class OfferedLevel
{
    public const string TestVariable = "RESTREPLICAS_TEST_NEXT_LEVEL";

    /// <summary>Set this to <see cref="ClusterLevel.Newest"/> when that level is complete.</summary>
    public const int OutsideTests = 9;

    public static int Value { get; } = Environment.GetEnvironmentVariable(TestVariable) == "1" ? ClusterLevel.Newest : OutsideTests;
}
