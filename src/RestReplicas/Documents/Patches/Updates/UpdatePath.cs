namespace RestReplicas.Documents.Patches.Updates;

internal enum StepKind
{
    /// <summary>A field, or a position in an array.</summary>
    Name,

    /// <summary><c>$[]</c>, or <c>$[name]</c> for all elements that meet an array filter.</summary>
    AllElements,

    /// <summary><c>$</c>.</summary>
    MatchedElement,
}

internal readonly record struct UpdateStep(string Name, StepKind Kind = StepKind.Name)
{
    /// <summary>The name in <c>$[name]</c>; null for other steps.</summary>
    public string? FilterName => Kind == StepKind.AllElements && Name != "$[]" ? Name[2..^1] : null;
}

/// <summary>A path as in filters, in which <c>$[]</c> and <c>$</c> may stand for elements.</summary>
/// <param name="Text">The path as the client wrote it.</param>
internal sealed record UpdatePath(string Text, IReadOnlyList<UpdateStep> Steps)
{
    public bool HasOnlyNames => Steps.All(step => step.Kind == StepKind.Name);

    public IEnumerable<string> FilterNames => Steps.Select(step => step.FilterName).OfType<string>();

    /// <summary>The names before <c>$</c>; null if the path has none.</summary>
    public IReadOnlyList<string>? MatchedArray => Steps.Any(step => step.Kind == StepKind.MatchedElement)
        ? [.. Steps.TakeWhile(step => step.Kind == StepKind.Name).Select(step => step.Name)]
        : null;

    /// <summary>Returns null if the text is not a valid path; <paramref name="error"/> says why.</summary>
    public static UpdatePath? Parse(string text, out string error)
    {
        error = text switch
        {
            { Length: > FieldPath.MaxLength } => $"A path has at most {FieldPath.MaxLength} characters.",
            ['.', ..] => @"An update cannot change .id, .version, .updatedAt or .updatedBy. A dot inside a name is written \\.",
            ['$', ..] => @"A path begins with a field. A field whose name begins with $ is written with a backslash: \\$type.",
            _ => "",
        };
        if (error.Length > 0)
        {
            return null;
        }

        var steps = new List<UpdateStep>();
        foreach (var part in FieldPath.SplitNames(text))
        {
            if (ParseStep(part, out error) is not { } step)
            {
                return null;
            }

            if (step.Kind == StepKind.MatchedElement && steps.Exists(earlier => earlier.Kind != StepKind.Name))
            {
                error = "A path has $ only once, and not after $[] or $[name].";
                return null;
            }

            steps.Add(step);
        }

        return new(text, steps);
    }

    private static UpdateStep? ParseStep(string part, out string error)
    {
        error = "";
        if (part is "$" or ['$', '[', .., ']'])
        {
            return new(part, part == "$" ? StepKind.MatchedElement : StepKind.AllElements);
        }

        var path = FieldPath.Parse(part, out error);
        if (path is { IsEach: true } || part is ['$', '[', ..])
        {
            error = $"An update does not support {part}. Write lines.$[].count for all elements, or lines.$.count for the first match.";
            return null;
        }

        return path is null ? null : new(path.Names[0]);
    }
}
