using System.Reflection;
using Xunit;

namespace RestReplicas.Tests.Common;

/// <summary>Part of every test project, and of its quick run.</summary>
public sealed class TierTests
{
    private static readonly MethodInfo[] Tests =
    [
        .. typeof(TierTests).Assembly.GetExportedTypes()
            .SelectMany(type => type.GetMethods())
            .Where(method => method.IsDefined(typeof(FactAttribute))),
    ];

    /// <summary>A notice. <c>dotnet test</c> shows nothing that a project prints, but it shows the reason for a skip.</summary>
    [Fact]
    public void NOTICE_this_quick_run_leaves_out_many_tests() => Assert.SkipWhen(
        TestSelection.IsQuickRun, "*** `dotnet test` without a filter is only the quick run. Run `tests/run` for the rest. ***");

    [Fact]
    public void Only_the_tier_says_when_a_test_runs()
    {
        Assert.DoesNotContain(Tests, test => test.GetCustomAttribute<FactAttribute>()!.Explicit);
        Assert.DoesNotContain(
            Tests, test => test.IsDefined(typeof(TraitAttribute)) || test.ReflectedType!.IsDefined(typeof(TraitAttribute)));
    }

    [Fact]
    public void The_names_of_test_classes_end_in_Tests_or_Properties()
    {
        var classes = Tests.Select(test => test.ReflectedType!).Where(type => !type.IsAbstract).Distinct();

        Assert.All(classes, type => Assert.Matches("(Tests|Properties)$", type.Name));
    }
}
