namespace RestReplicas.Model.History;

/// <summary>
/// The name by which a request is undone. It begins with a letter, so that no other position of a response can be mistaken for it.
/// </summary>
/// <param name="First">The position of the request's first entry.</param>
/// <param name="HasSteps">False if the request is always one entry, as a batch is.</param>
public sealed record RequestName(Position First, bool HasSteps)
{
    public static RequestName OfEntry(Position only) => new(only, HasSteps: false);

    public static RequestName OfSteps(Position first) => new(first, HasSteps: true);

    /// <summary>Returns null if the text is no name.</summary>
    public static RequestName? Parse(string text) =>
        text is ['e' or 's', .. var rest] && Position.TryParse(rest, out var first) ? new(first, HasSteps: text[0] == 's') : null;

    public override string ToString() => HasSteps ? $"s{First}" : $"e{First}";
}
