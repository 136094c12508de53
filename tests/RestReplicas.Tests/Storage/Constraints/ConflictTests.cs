using RestReplicas.Storage.Constraints;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;

namespace RestReplicas.Tests.Storage.Constraints;

/// <summary>The documents that a leader leaves out of one step. Each letter is a value.</summary>
public sealed class ConflictTests : StoreTest
{
    [Theory]
    [InlineData("a:x b:y", "a:y b:x", "")]
    [InlineData("a:x b:y c:z", "a:y b:z c:w", "")]
    [InlineData("a:x b:y c:z", "a:y b:z", "a>b b>c")]
    [InlineData("", "a:x b:xy c:y", "b>a")]
    [InlineData("b:x", "a:x b:xy", "a>b")]
    [InlineData("c:z", "a:xz b:x", "a>b")]
    [InlineData("b:z", "a:xz b:x", "a>b")]
    [InlineData("b:z", "a:xz b:xz c:x", "a>b c>b")]
    [InlineData("c:z d:w", "a:xz b:x c:y d:y", "b>a d>c")]
    [InlineData("d:z", "a:xz b:x c:y d:y", "a>b d>c")]
    public async Task FindConflicts_reports_a_document_only_if_its_unique_value_is_still_taken_after_the_whole_write(
        string stored, string changed, string conflicts)
    {
        await World.RunAll([Unique("n[]"), .. Parse(stored).Select(put => CommandOf(put))]);
        var indexes = World.Reader.Constraints["things"].Enforced;
        var indexed = Parse(changed).Select(put => IndexedDocument.Of(put.Collection, put.Id, put.Body.Span, indexes.AsSpan()));

        var found = World.Reader.FindConflicts(indexed);

        Assert.Equal(conflicts, string.Join(' ', found.Select(conflict => $"{conflict.Id}>{conflict.Holder}")));
        Change[] rest = [.. Parse(changed).Where(put => !found.Exists(conflict => conflict.Id == put.Id))];
        if (rest.Length > 0)
        {
            Assert.IsType<Outcome.Done>(await World.Run(CommandOf(rest)));
        }
    }

    private static IEnumerable<Change.Put> Parse(string documents) =>
        from document in documents.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select PutOf(document[..1], JsonSerializer.Serialize(document[2..].ToCharArray()));
}
