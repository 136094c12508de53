namespace RestReplicas.Queries;

/// <summary>Removes case and accents, including combining accents: <c>Müller</c>, <c>MÜLLER</c> and <c>Muller</c> become equal.</summary>
public static class FoldedText
{
    /// <summary>
    /// Groups of letters: the first one replaces the others. .NET can remove accents only with ICU, which a node does not use.
    /// </summary>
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
            var plain = letter < Folded.Length ? Folded[letter] : char.ToLowerInvariant(letter);
            var replacement = plain switch
            {
                >= '\u0300' and < '\u0370' => "", // an accent
                'ß' => "ss",
                'æ' => "ae",
                'œ' => "oe",
                'þ' => "th",
                _ => null,
            };
            if (replacement is null)
            {
                folded.Append(plain);
            }
            else
            {
                folded.Append(replacement);
            }
        }

        return folded.ToString();
    }

    private static char[] FoldAll()
    {
        var groups = Letters.Split(' ').SelectMany(group => group.Select(letter => KeyValuePair.Create(letter, group[0]))).ToDictionary();
        var lowerCase = Enumerable.Range(0, 0x2000).Select(letter => char.ToLowerInvariant((char)letter));
        return [.. lowerCase.Select(letter => groups.GetValueOrDefault(letter, letter))];
    }
}
