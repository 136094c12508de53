namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>A test with its own replica driver.</summary>
public abstract class ReplicaTestBase
{
    /// <summary>n1 has just started, as one of three voters, and its log holds only their configuration. A test that needs another start replaces it.</summary>
    private protected ReplicaDriver Driver { get; set; } = new(terms: [1]);
}
