using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

public sealed class JsonTests
{
    private static readonly string[] Documents = ["""{"a":1.10,"b":"é \" x"}""", """{"a":[1,{"c":null}]}"""];

    public static TheoryData<string, string> Forms => new()
    {
        { "x.ndjson", string.Join('\n', Documents) },
        { "x.txt", string.Join("\r\n\r\n", Documents) + "\r\n  \r\n" },
        { "x.json", $"[{string.Join(',', Documents)}]" },
        { "x.json", $$"""{"things":[{{string.Join(" ,\n  ", Documents)}}]}""" },
        { "x.json", string.Join("\n", Documents).Replace(",", ",\n ", StringComparison.Ordinal) },
        { "x.json", string.Join("\r", Documents).Replace(",", ",\r ", StringComparison.Ordinal) },
        { "x.json", $"// exported\n[{string.Join(',', Documents)},]" },
    };

    [Theory]
    [MemberData(nameof(Forms))]
    public void Every_JSON_layout_and_encoding_yields_the_same_documents(string name, string text)
    {
        Assert.Equal(Documents, ImportReader.Documents(name, text));
        Assert.Equal(Documents, ImportReader.Documents(name, [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)]));
        Assert.Equal(Documents, ImportReader.Documents(name, [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)]));
    }

    [Fact]
    public void An_array_larger_than_any_buffer_is_read_element_by_element()
    {
        var documents = Enumerable.Range(0, 3000).Select(i => $$"""{"n":{{i}},"text":"{{new string('x', i % 700)}}"}""").ToList();
        var read = ImportReader.Entries("x.json", Encoding.UTF8.GetBytes($"[{string.Join(",\n", documents)}]")).Cast<InputEntry.Document>();
        Assert.Equal(documents.Select((document, i) => (i + 1L, document)), read.Select(d => (d.Line, Encoding.UTF8.GetString(d.Body.Span))));
    }

    [Fact]
    public void Importing_a_JSON_file_with_several_arrays_requires_the_records_option()
    {
        var text = """{"count":1,"items":[{"a":1}],"more":[{"b":2}]}"""u8.ToArray();
        Assert.Contains("--records items", ImportReader.ErrorMessage("x.json", text), StringComparison.Ordinal);
        Assert.Equal(["""{"b":2}"""], ImportReader.Documents("x.json", text, new() { Records = "more" }));
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("""{"items":[]}""")]
    [InlineData("""{"items":null}""")]
    [InlineData("""{"items":[],"next":null,"count":0,"countIsExact":true}""")]
    [InlineData("""{"total_rows":0,"offset":0,"rows":[]}""")]
    [InlineData("""{"people":{},"orders":{}}""")]
    [InlineData("""{"name":"x","more":[]}""", "more")]
    [InlineData("""{"name":"x","tags":[]}""", null, true)]
    [InlineData("""{"count":3,"note":null}""", null, true)]
    [InlineData("""{"address":{"home":{"a":1}},"email":null}""", null, true)]
    public void JSON_with_an_empty_record_list_yields_no_documents(string text, string? records = null, bool isDocument = false) =>
        Assert.Equal(isDocument ? [text] : [], ImportReader.Documents("x.json", text, new() { Records = records }));

    public static TheoryData<string, string, string> Exports => new()
    {
        { "MongoDB", "m.ndjson", """{"_id":{"$symbol":"x"},"a":{"$numberDecimal":"1.50"},"b":[{"$date":"2024-01-31T12:30:00Z"},{"$date":{"$numberLong":"1706704200000"}}],"c":{"$numberDouble":"NaN"}}""" },
        { "CouchDB", "c.json", """{"total_rows":1,"offset":0,"rows":[{"id":"x","key":"x","value":{"rev":"1-a"},"doc":{"_id":"x","a":1.50,"b":["2024-01-31T12:30:00Z","2024-01-31T12:30:00Z"],"c":"NaN"}}]}""" },
        { "Elasticsearch", "e.ndjson", """{"_index":"i","_id":"x","_score":1,"_source":{"_id":"x","a":1.50,"b":["2024-01-31T12:30:00Z","2024-01-31T12:30:00Z"],"c":"NaN"}}""" },
        { "Firebase", "f.json", """{"things":{"x":{"_id":"x","a":1.50,"b":["2024-01-31T12:30:00Z","2024-01-31T12:30:00Z"],"c":"NaN"}}}""" },
    };

    [Theory]
    [MemberData(nameof(Exports))]
    public void MongoDB_CouchDB_Elasticsearch_and_Firebase_exports_yield_their_documents(string database, string name, string text)
    {
        Assert.NotEmpty(database);
        foreach (var options in new InputOptions[] { new(), new() { Id = "_id" } })
        {
            var document = Assert.IsType<InputEntry.Document>(
                Assert.Single(ImportReader.Entries(name, Encoding.UTF8.GetBytes(text), options)));
            Assert.Equal("""{"_id":"x","a":1.50,"b":["2024-01-31T12:30:00Z","2024-01-31T12:30:00Z"],"c":"NaN"}""", Encoding.UTF8.GetString(document.Body.Span));
            Assert.Equal("x", document.Id);
        }
    }

    [Theory]
    [InlineData("""{"$binary":{"base64":"ABEiM0RVZneImaq7zN3u/w==","subType":"04"}}""")]
    [InlineData("""{ "$binary": { "base64": "ABEiM0RVZneImaq7zN3u\/w==", "subType": "3" } }""")]
    [InlineData("""{"$binary":"ABEiM0RVZneImaq7zN3u/w==","$type":"04"}""")]
    public void A_binary_UUID_of_MongoDB_is_the_same_string_as_an_id_and_as_a_reference(string binary)
    {
        const string Uuid = "00112233-4455-6677-8899-aabbccddeeff";
        var record = Encoding.UTF8.GetBytes($$"""{"_id":{{binary}},"of":[{{binary}}]}""");

        var document = Assert.IsType<InputEntry.Document>(Assert.Single(ImportReader.Entries("m.ndjson", record, new() { Id = "_id" })));

        Assert.Equal(Uuid, document.Id);
        Assert.Equal($$"""{"_id":"{{Uuid}}","of":["{{Uuid}}"]}""", Encoding.UTF8.GetString(document.Body.Span));
    }

    [Theory]
    [InlineData("""{"a":{"$binary":{"base64":"ABEiM0RVZneImaq7zN3u/w==","subType":"00"}}}""")]
    [InlineData("""{"a":{"$binary":{"base64":"ABEiMw==","subType":"04"}}}""")]
    public void Other_binary_values_of_MongoDB_stay_as_they_are(string record)
    {
        var entry = Assert.Single(ImportReader.Entries("m.ndjson", Encoding.UTF8.GetBytes(record), new()));

        Assert.Equal(record, Encoding.UTF8.GetString(Assert.IsType<InputEntry.Document>(entry).Body.Span));
    }

    /// <summary>.NET programs write the first and the last moment that they know for dates that are not set.</summary>
    [Theory]
    [InlineData("-62135596800000", "\"0001-01-01T00:00:00Z\"")]
    [InlineData("253402300799999", "\"9999-12-31T23:59:59.999Z\"")]
    [InlineData("253402300800000", """{"$date":253402300800000}""")]
    public void MongoDB_dates_from_year_1_to_9999_are_converted(string milliseconds, string json) =>
        Assert.Equal(["{\"a\":" + json + "}"], ImportReader.Documents(
            "m.ndjson", """{"a":{"$date":{"$numberLong":"0"}}}""".Replace("0", milliseconds, StringComparison.Ordinal)));

    [Fact]
    public void The_records_option_imports_a_JSON_object_whose_keys_are_the_record_ids()
    {
        var database = """{"people":{"-N1":{"a":1},"-N2":{"a":2}},"orders":{"7":{"b":1}}}"""u8.ToArray();
        Assert.Contains("--records people  has 2", ImportReader.ErrorMessage("x.json", database), StringComparison.Ordinal);
        Assert.Equal(
            ["-N1", "-N2"],
            ImportReader.Entries("x.json", database, new() { Records = "people" }).OfType<InputEntry.Document>().Select(d => d.Id));
        Assert.Equal(
            ["people", "orders"],
            ImportReader.Entries("x.json", database, new() { Records = "." }).OfType<InputEntry.Document>().Select(d => d.Id));
        Assert.Contains("--records people", Assert.Throws<UserErrorException>(() => ImportReader.Entries("x.json", """{"people":3}"""u8.ToArray(), new() { Records = "people" })).Message, StringComparison.Ordinal);

        var document = """{"name":"x","address":{"home":{"a":1}}}""";
        Assert.Equal([document], ImportReader.Documents("x.json", document));
    }

    [Theory]
    [InlineData("x.ndjson", "{0}\n{1}\n")]
    [InlineData("x.json", "[{0},{1}]")]
    [InlineData("x.json", "{0} {1}")]
    public void JSON_records_with_fields_besides_id_and_document_are_not_mistaken_for_the_export_format(string name, string format)
    {
        string[] records = ["""{"id":"1","document":{"t":"a"}}""", """{"id":"2","document":{"t":"b"},"tags":["x"]}"""];
        Assert.Equal(records, ImportReader.Documents(name, string.Format(CultureInfo.InvariantCulture, format, records)));

        records[1] = """{"document":{"t":"new"}}""";
        var entries = ImportReader.Entries(name, Encoding.UTF8.GetBytes(string.Format(CultureInfo.InvariantCulture, format, records)));
        Assert.Equal(["1", null], entries.OfType<InputEntry.Document>().Select(d => d.Id));
    }

    [Theory]
    [InlineData("x.ndjson")]
    [InlineData("x.json")]
    [InlineData("x")]
    public void An_export_file_with_a_single_document_is_imported_with_that_documents_id_and_content(string name)
    {
        var export = """{"id":"a","document":{"n":1}}""" + "\n";
        Assert.Equal(["""{"n":1}"""], ImportReader.Documents(name, export));
        Assert.Equal(["a"], ImportReader.Entries(name, Encoding.UTF8.GetBytes(export)).OfType<InputEntry.Document>().Select(d => d.Id));
    }

    [Theory]
    [InlineData("SKU", """{"name":"Big lamp","n":1,"on":"2024-01-31","SKU":"a"}""", """{"name":"Desk","n":2,"on":"2024-02-01","SKU":"b"}""")]
    [InlineData("Kunden-Nr", """{"Name":"Ada","Telefonnummer":1234,"Kunden-Nr":1001}""", """{"Name":"Bo","Telefonnummer":1235,"Kunden-Nr":1002}""")]
    [InlineData("Zimmer", """{"Zimmer":101,"Preis":80}""", """{"Zimmer":102,"Preis":90}""")]
    [InlineData("Zimmer", """{"Zimmer":101,"paid":80}""", """{"Zimmer":102,"paid":90}""")]
    [InlineData("room", """{"price":80,"room":"A-17"}""", """{"price":80,"room":"A-18"}""")]
    [InlineData(null, """{"name":"Room A","sea view":"yes","price":80}""", """{"name":"Room B","sea view":"no","price":90}""")]
    [InlineData(null, """{"price":80.5,"n":1}""", """{"price":90,"n":2}""")]
    public void A_field_with_unique_identifier_values_is_suggested_as_the_id(string? id, string first, string second)
    {
        var suggestion = new IdSuggestion();
        suggestion.Add(Encoding.UTF8.GetBytes(first));
        suggestion.Add(Encoding.UTF8.GetBytes(second));
        Assert.Equal(id, suggestion.Show(toDelete: null).Split("--id ").ElementAtOrDefault(1)?.Split(", a corrected")[0]);
        suggestion.Add(Encoding.UTF8.GetBytes(first));
        Assert.Empty(suggestion.Show(toDelete: null));
    }

    [Fact]
    public void A_text_field_whose_values_are_unique_across_many_records_is_suggested_as_the_id()
    {
        var suggestion = new IdSuggestion();
        foreach (var word in from a in "abcdefghijk" from b in "abcdefghijk" select $"{a}{b}")
        {
            suggestion.Add(Encoding.UTF8.GetBytes($$"""{"name":"Language {{word}}","alpha":"{{word}}"}"""));
        }

        Assert.Contains("--id alpha,", suggestion.Show(toDelete: null), StringComparison.Ordinal);
    }

    [Fact]
    public void A_broken_NDJSON_line_is_reported_and_the_other_lines_are_read()
    {
        var entries = ImportReader.Entries("x.ndjson", "{\"a\":1}\n{\"a\":\n[1]\n{\"a\":NaN}\n{\"a\":2}\n"u8.ToArray());
        Assert.Equal([2L, 3, 4], entries.OfType<InputEntry.Broken>().Select(b => b.Line));
        Assert.Equal([1L, 5], entries.OfType<InputEntry.Document>().Select(d => d.Line));
    }

    [Fact]
    public void A_truncated_JSON_array_is_refused_with_the_line_number() =>
        Assert.Contains(
            "line 3",
            Assert.Throws<UserErrorException>(() => ImportReader.Entries("x.json", "[\n{\"a\":1},\n{\"a\":"u8.ToArray())).Message,
            StringComparison.Ordinal);

    [Fact]
    public void Generated_ids_depend_on_the_content_and_duplicate_records_get_a_numeric_suffix()
    {
        var (first, second) = (new ContentIds(), new ContentIds());
        var id = first.Next("""{"a":1,"b":{"c":"é","d":[]}}"""u8.ToArray());
        Assert.Equal(id, second.Next("""{ "b": {"d":[], "c":"\u00e9"}, "a":1 }"""u8.ToArray()));
        Assert.Equal((id + "-2", id + "-3"), (second.Next("""{"a":1,"b":{"c":"é","d":[]}}"""u8.ToArray()), second.Next("""{"a":1,"b":{"c":"é","d":[]}}"""u8.ToArray())));
        Assert.NotEqual(id, first.Next("""{"a":2,"b":{"c":"é","d":[]}}"""u8.ToArray()));
    }

    /// <summary>The ids of imports stay the same for ever, for they tell what was imported before.</summary>
    [Theory]
    [InlineData("""{"b":1.50,"a":"x<y's & +z/","B":null,"ab":true,"":-1E5}""", """{"":-1E5,"B":null,"a":"x<y's & +z/","ab":true,"b":1.50}""")]
    [InlineData("""{ "b" : "" , "a" : 1 , "b" : 2 }""", """{"a":1,"b":"","b":2}""")]
    [InlineData("{}", "{}")]
    [InlineData("""{"b":[{"d":1,"c":"\u0041"}],"a":"é"}""", """{"a":"é","b":[{"c":"A","d":1}]}""")]
    public void A_generated_id_is_the_hash_of_the_content_with_sorted_fields(string document, string content) => Assert.Equal(
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)))[..24],
        new ContentIds().Next(Encoding.UTF8.GetBytes(document)));
}
