using Xunit;

namespace RestReplicas.Tests.Common;

/// <summary>Part of every test project, and of its quick run.</summary>
public sealed class RuntimeTests
{
    /// <summary>tests/e2e/newest-runtime.sh sets the variable. Its run would prove nothing if .NET had found the usual runtime.</summary>
    [Fact]
    public void The_tests_run_on_the_runtime_that_was_asked_for()
    {
        var asked = Environment.GetEnvironmentVariable("RESTREPLICAS_TEST_RUNTIME");

        Assert.Contains(asked, new[] { null, $"{Environment.Version}" });
    }
}
