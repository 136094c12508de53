namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>A test with a bench of its own.</summary>
public abstract class BenchTest
{
    /// <summary>n1 has just started, as one of three voters, and its log holds only their configuration. A test that needs another start replaces it.</summary>
    private protected Bench Bench { get; set; } = new(terms: [1]);
}
