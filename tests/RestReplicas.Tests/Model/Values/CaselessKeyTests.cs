using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Values;

public sealed class CaselessKeyTests
{
    private static IEnumerable<Rune> Characters => Enumerable.Range(0, 0x20000).Where(Rune.IsValid).Select(code => new Rune(code));

    /// <summary>Unique indexes store keys that depend on the table. If this test fails, restore the table.</summary>
    [Fact]
    public void The_table_never_changes()
    {
        using var table = typeof(CaselessKey).Assembly.GetManifestResourceStream("CaseTable.txt")!;

        Assert.Equal("93f53613581272ee5cb465c738318c305c1cd9c4278f3148ee3e4922adb4e0e1", Convert.ToHexStringLower(SHA256.HashData(table)));
    }

    [Fact]
    public void Only_A_to_Z_fold_to_a_to_z() =>
        Assert.DoesNotContain(Characters, character => character.IsAscii != Ascii.IsValid(KeyOf(character)));

    /// <summary>Later blocks are left out, because a newer runtime may know more of their letters.</summary>
    [Fact]
    public void Letters_equal_their_capitals_in_the_runtime()
    {
        var letters = Characters.TakeWhile(letter => letter.Value < 0x600).Where(letter => letter.IsAscii == Capital(letter).IsAscii);

        Assert.DoesNotContain(letters, letter => !KeyOf(letter).SequenceEqual(KeyOf(Capital(letter))));

        static Rune Capital(Rune letter) => Rune.ToUpperInvariant(letter);
    }

    private static byte[] KeyOf(Rune character) =>
        CaselessKey.Of(ValueKey.OfString(Encoding.UTF8.GetBytes($"{character}")), Collation.Unicode);
}
