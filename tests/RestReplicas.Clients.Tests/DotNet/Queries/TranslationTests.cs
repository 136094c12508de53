using System.Linq.Expressions;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Which filters an expression becomes, and what is refused before any request.</summary>
public sealed class TranslationTests : IDisposable
{
    private readonly ScriptedNodes _nodes = new(_ => ScriptedNodes.Written());

    private ReplicaCollection<Article> Articles => _nodes.Store().Collection<Article>("articles");

    public void Dispose() => _nodes.Dispose();

    [Fact]
    public void Comparisons_become_filters_that_an_index_can_serve()
    {
        var min = 9.95m;
        string[] names = ["Smith, John", "10"];

        var query = Articles.Where(a => a.Price >= min && names.Contains(a.Name)).Where(a => a.IsActive && a.Tags.Contains("red"));

        Assert.Equal(
            "price[gte]=9.95&name[in]=Smith, John,10&isActive[eq]=true&tags[][eq]=red&sort=-price,maker.homeTown",
            Sent(query.OrderByDescending(a => a.Price).ThenBy(a => a.Maker!.HomeTown)));
    }

    [Fact]
    public void A_later_OrderBy_takes_precedence_as_in_LINQ()
    {
        var query = Articles.OrderBy(a => a.Name).ThenBy(a => a.Price).OrderByDescending(a => a.Price).ThenBy(a => a.Limit);

        Assert.Equal("sort=-price,limit,name", Sent(query));
    }

    [Fact]
    public void A_query_captures_variable_values_when_Where_is_called()
    {
        var min = 1;
        var query = Articles.Where(a => a.Limit > min);
        min = 2;

        Assert.Equal("limit[gt]=1&limit[gt]=2", Sent(query.Where(a => a.Limit > min)));
        Assert.Equal("limit[gt]=1", Sent(query));
    }

    [Fact]
    public void A_second_filter_on_a_field_is_combined_with_AND_but_a_duplicate_raw_query_parameter_throws()
    {
        Assert.Equal("name[eq]=a&{name:{$eq:b}}", Sent(Articles.Where($"name[eq]=a").Where(a => a.Name == "b")));
        Assert.Throws<ArgumentException>(() => Articles.Where($"name=a").Where($"name=b"));
        Assert.Throws<ArgumentException>(() => Articles.Where($"all=true"));
    }

    [Theory]
    [InlineData("timeout")]
    [InlineData("acks")]
    [InlineData("keep")]
    [InlineData("consistency")]
    [InlineData("maxStaleness")]
    [InlineData("minPosition")]
    public void A_field_named_like_a_query_parameter_needs_an_explicit_operator(string name)
    {
        Assert.Throws<ArgumentException>(() => Articles.Where($"{name}={5000}"));
        Assert.Equal($"{name}[eq]=5000", Sent(Articles.Where($"{name}[eq]={5000}")));
    }

    [Fact]
    public async Task A_cast_to_a_derived_type_is_supported_only_for_accessing_its_properties()
    {
        var signs = _nodes.Store().Collection<Sign>("signs");

        Assert.Equal(
            "{$and:[{shape.$type:{$in:[circle,ring]}},{shape.radius:{$gt:2}}]}",
            Sent(signs.Where(sign => (sign.Shape as Circle)!.Radius > 2)));

        // The filters would match squares too, and the patch would write a circle without its discriminator.
        Assert.Throws<NotSupportedException>(() => signs.Where(sign => (sign.Shape as Circle) != null));
        Assert.Throws<NotSupportedException>(() => signs.Where(sign => (sign.Shape as Circle) == null));
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            signs.PatchAsync("a", patch => patch.Set(sign => (Circle)sign.Shape, new Circle(1)), cancellationToken: Cancelled));
    }

    [Fact]
    public void A_type_check_in_a_query_is_translated_to_a_filter_on_the_JSON_type_discriminator()
    {
        var shapes = _nodes.Store().Collection<Shape>("shapes");

        Assert.Equal("$type[in]=circle,ring", Sent(shapes.Where(shape => shape is Circle)));
        Assert.Equal(@"{$nor:[{\\$type:{$eq:4}}]}", Sent(shapes.Where(shape => !(shape is Square))));
    }

    [Fact]
    public void JSON_attributes_on_a_property_determine_how_its_filter_values_are_written()
    {
        var accounts = _nodes.Store().Collection<Account>("accounts");
        var time = DateTimeOffset.FromUnixTimeSeconds(1234);

        Assert.Equal(
            """number[eq]="7"&seenAt[eq]=1234""",
            Uri.UnescapeDataString(accounts.Where(account => account.Number == 7 && account.SeenAt == time).ToString()));
        Assert.Throws<NotSupportedException>(() => accounts.Where(account => account.Number > 7));
        Assert.Throws<NotSupportedException>(() => accounts.Where(account => account.SeenAt > time));
    }

    [Fact]
    public void An_untranslatable_expression_throws_NotSupportedException_that_names_the_expression()
    {
        var text = "a";
        var anyCase = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" };
        var many = Enumerable.Range(0, 10_001).ToList();
        (string Named, Expression<Func<Article, bool>> Predicate)[] cases =
        [
            ("a.Name.Contains(text, CurrentCulture)", a => a.Name.Contains(text, StringComparison.CurrentCulture)),
            ("a.Name.Trim()", a => a.Name.Trim() == text),
            ("a.Name.Length", a => a.Name.Length > 3),
            ("text.Contains(a.Name)", a => text.Contains(a.Name)),
            ("a.SoldAt.Hour", a => a.SoldAt.Hour == 12),
            ("(a.Limit + 1)", a => a.Limit + 1 > 3),
            ("(a.Name == a.Note)", a => a.Name == a.Note),
            ("Convert(a.Price, Int32)", a => (int)a.Price == 1),
            ("(a.Warranty > TimeSpan.Zero)", a => a.Warranty > TimeSpan.Zero),
            ("a.Secret", a => a.Secret == text),
            ("anyCase.Contains(a.Name)", a => anyCase.Contains(a.Name)),
            ("Not(many.Contains(a.Limit))", a => !many.Contains(a.Limit)),
            ("a", a => a.Sizes.Any(size => a.IsActive)),
            ("(a.Maker == new Maker(text, null))", a => a.Maker == new Maker(text, null)),
        ];

        foreach (var (named, predicate) in cases)
        {
            var refusal = Assert.Throws<NotSupportedException>(() => Articles.Where(predicate));
            Assert.StartsWith($"The cluster cannot evaluate '{named}'. ", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("2024-01-01T00:00:00Z")]
    [InlineData("2024-01-01t00:00:00.000z")]
    [InlineData("2024-01-01T01:00+01:00")]
    [InlineData("2024-01-01T01:00:00 01:00")]
    [InlineData("2024-01-01 01:00:00+01")]
    [InlineData("2024-01-01 01:00:00-0100")]
    public void A_string_that_is_a_timestamp_is_compared_by_its_characters(string time)
    {
        Assert.StartsWith("{name:{$regex:^2024", Sent(Articles.Where(a => a.Name == time)), StringComparison.Ordinal);
        Assert.Throws<NotSupportedException>(() => Articles.Where(a => string.CompareOrdinal(a.Name, time) > 0));
    }

    [Theory]
    [InlineData("2024-01-01")]
    [InlineData("2024-01-01T00:00:00")]
    [InlineData("2024-01-01 10:00-11:00")]
    [InlineData("2024-01-01T00:00:00Z.log")]
    public void Strings_that_contain_a_date_but_are_not_timestamps_can_be_compared(string text) =>
        Assert.Equal($"name[eq]={text}", Sent(Articles.Where(a => a.Name == text)));

    [Fact]
    public void The_URL_filters_of_a_unique_index_are_those_that_released_programs_have_stored()
    {
        (string? Where, Expression<Func<Article, bool>> Predicate)[] cases =
        [
            ("stage[ne]=3&isActive[eq]=true", a => a.Stage != Stage.Cancelled && a.IsActive),
            ("stage[in]=1,2", a => a.Stage == Stage.Paid || a.Stage == Stage.InTransit),
            ("note[exists]=true&note[ne]=null", a => a.Note != null),
            ("maker.founded[eq]=1", a => a.Maker != null && a.Maker.Founded == 1),
            ("maker.founded[ne]=1", a => a.Maker == null || a.Maker.Founded != 1),
            ("tags.0[exists]=true&stock.a[exists]=false", a => a.Tags.Count > 0 && !a.Stock.ContainsKey("a")),
            ("shape.$type[in]=4,\"ring\"", a => a.Shape is Square || a.Shape is Ring),
            (null, a => !a.IsActive),
            (null, a => !(a.IsActive || a.Limit == 1)),
            (null, a => a.Note == null),
            (null, a => a.Plan != "ab"),
        ];

        foreach (var (where, predicate) in cases)
        {
            var body = Client.Indexes.IndexBody.Of(Articles.Format.Document, [], isUnique: true, ignoresCase: false, predicate);
            Assert.Equal(where ?? "", Uri.UnescapeDataString($"{JsonNode.Parse(body.Json)!["where"]}"));
        }
    }

    [Fact]
    public void Sorting_by_an_unsupported_key_or_by_more_than_four_keys_throws_NotSupportedException()
    {
        var fourKeys = Articles.OrderBy(a => a.Name).ThenBy(a => a.Note).ThenBy(a => a.Price).ThenBy(a => a.Key);

        Assert.Throws<NotSupportedException>(() => Articles.OrderBy(a => a.NamedStage));
        Assert.Throws<NotSupportedException>(() => Articles.OrderBy(a => a.Warranty));
        Assert.Throws<NotSupportedException>(() => Articles.OrderBy(a => a.Maker));
        Assert.Throws<NotSupportedException>(() => Articles.OrderBy(a => -a.Price));
        Assert.Throws<NotSupportedException>(() => fourKeys.ThenBy(a => a.Limit));
    }

    [Fact]
    public async Task A_patch_that_would_make_the_document_unreadable_for_its_type_throws_before_any_request()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => Patch(patch => patch.Set(a => a.Limit, 1.5)));
        await Assert.ThrowsAsync<ArgumentException>(() => Patch(patch => patch.Set(a => a.Shelf, 256)));
        await Assert.ThrowsAsync<ArgumentException>(() => Patch(patch => patch.Set(a => a.Limit, (int?)null)));
        await Assert.ThrowsAsync<ArgumentException>(() => Patch(patch => patch.Set(a => a.Name, (object)1)));
        await Assert.ThrowsAsync<ArgumentException>(() => Patch(patch => patch.Append(a => a.Tags, (object)1)));
        await Assert.ThrowsAsync<ArgumentException>(() => Patch(patch => patch.Increment(a => a.Limit, 1.0m)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Patch(patch => patch.Remove(a => a.Name)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Patch(patch => patch.Set(a => a.Secret, "")));
        Assert.Empty(_nodes.Received);

        Task Patch(Action<PatchBuilder<Article>> patch) => Articles.PatchAsync("a", patch, cancellationToken: Cancelled);
    }

    [Fact]
    public async Task An_unsupported_index_or_schema_definition_throws_before_any_request()
    {
        await Assert.ThrowsAsync<NotSupportedException>(() => Articles.PutIndexAsync("i", a => a.Maker, cancellationToken: Cancelled));
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            Articles.PutIndexAsync("i", a => a.Name, unique: true, where: a => false, cancellationToken: Cancelled));
        await Assert.ThrowsAsync<ArgumentException>(() =>
            Articles.PutIndexAsync("i", a => a.Name, where: a => a.IsActive, cancellationToken: Cancelled));
        await Assert.ThrowsAsync<NotSupportedException>(() => _nodes.Store().Collection<JsonElement>("raw").PutSchemaAsync(Cancelled));
        Assert.Empty(_nodes.Received);
    }

    /// <summary>Returns the query without quotes, and without the name of its JSON filter.</summary>
    private static string Sent<T>(ReplicaQuery<T> query)
        where T : notnull => Regex.Replace(Uri.UnescapeDataString(query.ToString()), "\"|[.]where=", "");

    private sealed record Sign(Shape Shape);

    private sealed record Account(
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString)] long Number,
        [property: JsonConverter(typeof(UnixSeconds))] DateTimeOffset? SeenAt);

    private sealed class UnixSeconds : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            DateTimeOffset.FromUnixTimeSeconds(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.ToUnixTimeSeconds());
    }
}
