namespace RestReplicas.Queries;

/// <summary>Removes case and accents, including combining accents: <c>Müller</c>, <c>MÜLLER</c> and <c>Muller</c> become equal.</summary>
public static class FoldedText
{
    /// <summary>Groups of letters: the first one replaces the others. .NET can remove accents only with ICU, which a node does not use.</summary>
    private const string Letters =
        "aàáâãäåāăąǎǟǡǻȁȃȧḁạảấầẩẫậắằẳẵặ bḃḅḇ cçćĉċčḉ dďḋḍḏḑḓđð eèéêëēĕėęěȅȇȩḕḗḙḛḝẹẻẽếềểễệ fḟ gĝğġģǧǵḡ hĥȟḣḥḧḩḫẖħ iìíîïĩīĭįǐȉȋḭḯỉịıİ "
        + "jĵǰ kķǩḱḳḵ lĺļľḷḹḻḽł mḿṁṃ nñńņňǹṅṇṉṋ oòóôõöōŏőơǒǫǭȍȏȫȭȯȱṍṏṑṓọỏốồổỗộớờởỡợøǿ pṕṗ rŕŗřȑȓṙṛṝṟ sśŝşšșṡṣṥṧṩſ tţťțṫṭṯṱẗŧ "
        + "uùúûüũūŭůűųưǔǖǘǚǜȕȗṳṵṷṹṻụủứừửữự vṽṿ wŵẁẃẅẇẉẘ xẋẍ yýÿŷȳẏẙỳỵỷỹ zźżžẑẓẕ æǣǽ αάἀἁἂἃἄἅἆἇὰάᾀᾁᾂᾃᾄᾅᾆᾇᾰᾱᾲᾳᾴᾶᾷ εέἐἑἒἓἔἕὲέ "
        + "ηήἠἡἢἣἤἥἦἧὴήᾐᾑᾒᾓᾔᾕᾖᾗῂῃῄῆῇ ιΐίϊἰἱἲἳἴἵἶἷὶίιῐῑῒΐῖῗ οόὀὁὂὃὄὅὸό ρῤῥ σς υΰϋύὐὑὒὓὔὕὖὗὺύῠῡῢΰῦῧ ωώὠὡὢὣὤὥὦὧὼώᾠᾡᾢᾣᾤᾥᾦᾧῲῳῴῶῷ аӑӓ гѓ еѐёӗ "
        + "жӂӝ зӟ ийѝӣӥ кќ оӧ уўӯӱӳ чӵ ыӹ эӭ ії әӛ өӫ";

    private static readonly char[] Folded = FoldAll();

    public static string Of(string text)
    {
        var folded = new StringBuilder(text.Length);
        foreach (var letter in text)
        {
            _ = (letter < Folded.Length ? Folded[letter] : char.ToLowerInvariant(letter)) switch
            {
                >= '\u0300' and < '\u0370' => folded, // an accent
                'ß' => folded.Append("ss"),
                'æ' => folded.Append("ae"),
                'œ' => folded.Append("oe"),
                'þ' => folded.Append("th"),
                var plain => folded.Append(plain),
            };
        }

        return folded.ToString();
    }

    private static char[] FoldAll()
    {
        var groups = Letters.Split(' ').SelectMany(group => group.Select(letter => KeyValuePair.Create(letter, group[0]))).ToDictionary();
        return [.. Enumerable.Range(0, 0x2000).Select(letter => char.ToLowerInvariant((char)letter)).Select(letter => groups.GetValueOrDefault(letter, letter))];
    }
}
