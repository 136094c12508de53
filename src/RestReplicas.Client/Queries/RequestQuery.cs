using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Queries;

/// <summary>The query of a request. It is written when the request is sent: into the URL, or by <see cref="QueryBody"/>.</summary>
internal sealed record RequestQuery(params IReadOnlyList<QueryParameter> Parameters)
{
    public static RequestQuery Empty { get; } = new();

    /// <summary>The conditions that only a body can have, as trees of <see cref="FieldTest"/>. All of them must hold.</summary>
    public IReadOnlyList<Condition> Conditions { get; private init; } = [];

    public bool NeedsBody => Conditions.Count > 0;

    /// <summary>Whether one of the parameters matches the documents that lack its field.</summary>
    public bool HasFilterForMissing => Parameters.Any(parameter => parameter.HoldsIfMissing);

    /// <summary>Takes a query string that is sent as it is, for the requests of the command-line tool.</summary>
    public static implicit operator RequestQuery(string text) => new(QueryParameter.ParseAll(text));

    /// <summary>Reads a program's query string.</summary>
    /// <exception cref="ArgumentException">It has a <c>.where</c> that no query's <c>ToString()</c> has written.</exception>
    public static RequestQuery Parse(string text)
    {
        var parameters = QueryParameter.ParseAll(text);
        var conditions = parameters.FindAll(IsCondition).ConvertAll(parameter => WhereJson.Read(parameter.Value));
        parameters.RemoveAll(IsCondition);
        return new RequestQuery(parameters) { Conditions = conditions };

        static bool IsCondition(QueryParameter parameter) => parameter.Name == WhereJson.Parameter;
    }

    public bool Has(string name) => Parameters.Count > 0 && Parameters.Any(parameter => parameter.Name == name);

    /// <summary>Adds parameters at the beginning, except those that are null.</summary>
    public RequestQuery Prepend(params IEnumerable<QueryParameter?> first) =>
        this with { Parameters = [.. first.OfType<QueryParameter>(), .. Parameters] };

    /// <summary>Adds parameters at the end, except those that are null.</summary>
    public RequestQuery Append(params IEnumerable<QueryParameter?> last) =>
        this with { Parameters = [.. Parameters, .. last.OfType<QueryParameter>()] };

    public RequestQuery Where(Condition condition) => condition switch
    {
        { IsTrue: true } => this,
        { IsFalse: true } => Where(FieldTest.NoDocument),
        _ => this with { Conditions = [.. Conditions, condition] },
    };

    /// <summary>Returns the conditions as the cluster's <c>where</c>.</summary>
    public string WriteWhere() =>
        WhereJson.Write(Conditions is [var only] ? only : Condition.And(Conditions.DistinctBy(WhereJson.Write)));
}
