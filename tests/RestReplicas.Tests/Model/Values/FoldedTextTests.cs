using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Values;

public sealed class FoldedTextTests
{
    /// <summary>The letters that earlier releases treat as equal to the first of their group.</summary>
    private const string Letters =
        "aàáâãäåāăąǎǟǡǻȁȃȧḁạảấầẩẫậắằẳẵặ bḃḅḇ cçćĉċčḉ dďḋḍḏḑḓđð eèéêëēĕėęěȅȇȩḕḗḙḛḝẹẻẽếềểễệ fḟ gĝğġģǧǵḡ hĥȟḣḥḧḩḫẖħ iìíîïĩīĭįǐȉȋḭḯỉịıİ "
        + "jĵǰ kķǩḱḳḵ lĺļľḷḹḻḽł mḿṁṃ nñńņňǹṅṇṉṋ oòóôõöōŏőơǒǫǭȍȏȫȭȯȱṍṏṑṓọỏốồổỗộớờởỡợøǿ pṕṗ rŕŗřȑȓṙṛṝṟ sśŝşšșṡṣṥṧṩſ tţťțṫṭṯṱẗŧ "
        + "uùúûüũūŭůűųưǔǖǘǚǜȕȗṳṵṷṹṻụủứừửữự vṽṿ wŵẁẃẅẇẉẘ xẋẍ yýÿŷȳẏẙỳỵỷỹ zźżžẑẓẕ æǣǽ αάἀἁἂἃἄἅἆἇὰάᾀᾁᾂᾃᾄᾅᾆᾇᾰᾱᾲᾳᾴᾶᾷ εέἐἑἒἓἔἕὲέ "
        + "ηήἠἡἢἣἤἥἦἧὴήᾐᾑᾒᾓᾔᾕᾖᾗῂῃῄῆῇ ιΐίϊἰἱἲἳἴἵἶἷὶίιῐῑῒΐῖῗ οόὀὁὂὃὄὅὸό ρῤῥ σς υΰϋύὐὑὒὓὔὕὖὗὺύῠῡῢΰῦῧ ωώὠὡὢὣὤὥὦὧὼώᾠᾡᾢᾣᾤᾥᾦᾧῲῳῴῶῷ аӑӓ гѓ еѐёӗ "
        + "жӂӝ зӟ ийѝӣӥ кќ оӧ уўӯӱӳ чӵ ыӹ эӭ ії әӛ өӫ";

    private static readonly string[] Characters = [.. Enumerable.Range(0, 0x110000).Where(Rune.IsValid).Select(char.ConvertFromUtf32)];

    [Theory]
    [InlineData("İpek Işıklı", "ipek isikli")]
    [InlineData("Οδυσσέας Παππάς", "ΟΔΥΣΣΕΑΣ ΠΑΠΠΑΣ")]
    [InlineData("5 \u00b5m", "5 \u03bcm")]
    [InlineData("Đặng Thị Hường", "dang thi huong")]
    [InlineData("Nguye\u0302\u0303n", "NGUYỄN")]
    [InlineData("Großmann", "GROẞMANN")]
    [InlineData("Þóra Sæland Ødegård", "thora saeland odegard")]
    [InlineData("Фёдор Ёлкин", "федор елкин")]
    [InlineData("ᲜᲘᲜᲝ", "ნინო")]
    [InlineData("Արևիկ", "ԱՐԵՒԻԿ")]
    [InlineData("Orla O'Dowdy", "O’Dowdy")]
    [InlineData("Remo D’Arco", "d\u00b4arco")]
    [InlineData("Марʼяна Kaʻiulani", "Мар'яна Ka'iulani")]
    [InlineData("„Adler“", "\"adler\"")]
    [InlineData("van\u00a0Oordt\u3000花", "van oordt 花")]
    [InlineData("Anna\u2011Lena Meier–Roth", "anna-lena meier-roth")]
    [InlineData("Hof\u00admann\u200e", "hofmann")]
    [InlineData("Ida Falk", "falk ")]
    [InlineData("Grifﬁth ǈubica", "griffith ljubica")]
    [InlineData("Iŋgá Ɗanjuma", "inga danjuma")]
    [InlineData("ＨＯＴＥＬ１２", "hotel\u0661\u06f2")]
    [InlineData("ﾔﾏｶﾞﾜ", "やまがわ")]
    [InlineData("コ\u3099トウ", "ゴトウ")]
    [InlineData("\u1112\u1161\u11ab\u1109\u116e", "한수")]
    [InlineData("\u095bोया", "\u091c\u093cोया")]
    [InlineData("أحمد", "احمد")]
    [InlineData("مُحَمَّد", "محمد")]
    [InlineData("علي كريمي", "علی کریمی")]
    [InlineData("שָׂרָה", "שרה")]
    [InlineData("𞤀𞤤𞤭", "𞤢𞤤𞤭")]
    public void Search_ignores_case_accents_and_typographic_variants(string stored, string typed) => Assert.True(Finds(stored, typed));

    [Theory]
    [InlineData("カキ", "カギ")]
    [InlineData("ป่า", "ป้า")]
    [InlineData("하수", "한수")]
    [InlineData("Ida Falkner", "falk ")]
    [InlineData("Falk", " ")]
    [InlineData("Ida Falk", "\u00a8")]
    [InlineData("@[", "`{")]
    [InlineData("é@[", "`{")]
    public void Search_distinguishes_characters_and_word_boundaries_that_change_the_meaning(string stored, string typed) =>
        Assert.False(Finds(stored, typed));

    [Fact]
    public void Characters_that_search_treated_as_equal_in_earlier_releases_are_still_treated_as_equal()
    {
        var ofGroups = Letters.Split(' ').SelectMany(group => group.Select(letter => (Text: $"{letter}", Same: group[..1])));
        var ofCases = Characters.Select(character => (Text: character, Same: character.ToLowerInvariant()))
            .Where(pair => pair.Text != pair.Same);
        var ofAccents = Enumerable.Range(0x300, 0x70).Select(accent => (Text: $"{(char)accent}", Same: ""));
        (string Text, string Same)[] pairs = [.. ofGroups, .. ofCases, .. ofAccents, ("ß", "ss"), ("æ", "ae"), ("œ", "oe"), ("þ", "th")];
        Assert.DoesNotContain(pairs, pair => FoldedText.Of(pair.Text) != FoldedText.Of(pair.Same));
    }

    [Fact]
    public void Folding_an_ASCII_string_of_any_length_only_lowercases_it()
    {
        var ascii = string.Concat(Characters[..128]);
        for (var start = 0; start < ascii.Length; start++)
        {
            Assert.Equal(ascii[start..].ToLowerInvariant(), FoldedText.Of(ascii[start..]));
            Assert.Equal(ascii[..start].ToLowerInvariant(), FoldedText.Of(ascii[..start]));
        }
    }

    [Fact, Tier(Tier.Full)]
    public void String_folding_is_idempotent()
    {
        var folded = FoldedText.Of(string.Concat(Characters));
        Assert.Equal(folded, FoldedText.Of(folded));
    }

    [Fact]
    public void MaxGrowth_equals_the_largest_expansion_of_any_folded_character()
    {
        var growths = Characters.Select(character => Rune.GetRuneAt(character, 0))
            .Select(character => (FoldingTable.Find(character)?.Length ?? 0) / (double)character.Utf8SequenceLength);
        Assert.Equal(FoldedText.MaxGrowth, growths.Max());
    }

    [Fact]
    public void A_string_truncated_at_any_byte_folds_to_a_prefix_of_the_whole_folded_string()
    {
        var text = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("\ufdfaÉ𞤀x", 60)));
        var whole = FoldedText.Of(text);
        for (var length = 0; length <= text.Length; length++)
        {
            var folded = FoldedText.Of(text.AsSpan(0, length));
            Assert.True(whole.AsSpan().StartsWith(folded));
            Assert.True(FoldedText.Contains(text.AsSpan(0, length), folded));
            Assert.False(FoldedText.Contains(text.AsSpan(0, length), [.. folded, (byte)'x']));
        }
    }

    [Fact]
    public void Invalid_UTF8_folds_to_a_replacement_character() => Assert.Equal("a\ufffdb"u8, FoldedText.Of([(byte)'A', 0xFF, (byte)'B']));

    [Fact, Tier(Tier.Full)]
    public void Contains_agrees_with_a_plain_search_in_the_whole_folded_string()
    {
        string[] letters = ["a", "A", "a", "á", "b", "B", " ", "\u0301", "ß", "\ufdfa", "한"];
        var random = new Random(1);
        for (var round = 0; round < 5000; round++)
        {
            var alphabet = letters[..random.Next(5, letters.Length + 1)];
            var text = string.Concat(random.GetItems(alphabet, random.Next(500)));
            var part = FoldedText.Of(string.Concat(random.GetItems(alphabet, random.Next(12))));
            var searched = FoldedText.Of(text) + (part is [.., not ' ', ' '] ? " " : "");
            Assert.True(searched.Contains(part, StringComparison.Ordinal) == Finds(text, part), $"'{part}' in '{text}'");
        }
    }

    [Theory]
    [InlineData("ab")]
    [InlineData("\ufdfa")]
    public void A_long_substring_is_found_at_the_end_of_a_long_repetitive_string(string repeated)
    {
        var text = string.Concat(Enumerable.Repeat(repeated, 300_000)) + "Z";
        Assert.True(Finds(text, text[^4000..] + " "));
        Assert.False(Finds(text, text[^4000..] + "z"));
    }

    private static bool Finds(string stored, string typed) =>
        FoldedText.Contains(Encoding.UTF8.GetBytes(stored), FoldedText.Of(Encoding.UTF8.GetBytes(typed)));
}
