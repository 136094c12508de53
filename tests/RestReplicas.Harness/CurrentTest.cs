namespace RestReplicas.Harness;

/// <summary>For all tests, which name its member without the class.</summary>
internal static class CurrentTest
{
    /// <summary>Cancelled when the runner ends the test.</summary>
    public static CancellationToken Cancelled => TestContext.Current.CancellationToken;
}
