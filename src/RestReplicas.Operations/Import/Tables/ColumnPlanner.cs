using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>Decides how each column is read, or asks the user if its cells can be read in several ways.</summary>
internal sealed class ColumnPlanner(IReadOnlyList<ColumnSurvey> surveys, InputOptions options)
{
    private const string Indent = "\n  ";

    private readonly List<string> _questions = [];
    private readonly List<(string Text, long Line)> _strays = [];

    /// <param name="isSeparatedByCommas">False for a workbook.</param>
    /// <exception cref="UserErrorException">Something is ambiguous.</exception>
    public IReadOnlyList<Column> Plan(TableLayout layout, bool isSeparatedByCommas)
    {
        var stated = options.Types.ToDictionary(t => Find("--type", t.Key), t => t.Value);
        var columns = new List<Column>();
        for (var i = 0; i < surveys.Count; i++)
        {
            ColumnKind? statedKind = stated.TryGetValue(i, out var kind) ? kind : null;
            columns.Add(layout.IsExport && statedKind is null ? PlanExported(surveys[i], layout) : Plan(surveys[i], statedKind));
        }

        _questions.AddRange(AskAboutCommas(columns, stated.Keys, isSeparatedByCommas));
        foreach (var line in _strays.GroupBy(s => s.Line).Where(g => g.Count() > 1 || _strays.Count == 1))
        {
            var cells = string.Join(", ", line.Take(3).Select(s => $"'{s.Text}'"));
            _questions.Add(
                $"Line {line.Key} ({cells}) does not fit the others. If it is not a record: --skip {line.Key}, "
                + $"or if it has the names of the columns: --header {line.Key}");
        }

        if (_questions.Count > 0)
        {
            throw new UserErrorException(
                string.Join("\n", ["it can be read in several ways. Add the right options to the command:", .. _questions]));
        }

        return columns;
    }

    /// <summary>Returns the index of the column that the user names in an option, as the file has it or as import prints it.</summary>
    public int Find(string option, string name)
    {
        var index = surveys.ToList().FindIndex(s => IsNamed(s.Name) || IsNamed(Printable.Of(s.Name)));
        if (index < 0)
        {
            var names = string.Join(", ", surveys.Select(s => Lookalikes.Show(s.Name)));
            throw new UserErrorException($"{option} {name}: there is no such column. It has: {names}.");
        }

        return index;

        bool IsNamed(string column) => string.Equals(column.Trim(), name.Trim(), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Asks about the columns whose decimal commas do not fit the file: <c>2,4</c> may be a list of two numbers.</summary>
    private IEnumerable<string> AskAboutCommas(List<Column> columns, IEnumerable<int> stated, bool isSeparatedByCommas)
    {
        var numbers = Enumerable.Range(0, columns.Count).Where(i => columns[i].Kind == ColumnKind.Number).ToList();
        var hasPoints = numbers.Exists(i => IsOnlyReadBy(NumberReader.Point, i));
        foreach (var i in numbers.Except(stated).Where(i => IsOnlyReadBy(NumberReader.Comma, i) && options.Decimal != NumberReader.Comma))
        {
            var cells = surveys[i][ColumnKind.Number];
            if (hasPoints || (isSeparatedByCommas && cells.MayBeLists))
            {
                var (text, line) = cells.Deciding!.Value;
                yield return Ask(
                    Printable.Of(surveys[i].Name),
                    $"'{Printable.Of(text)}' (line {line}) may be a number with a decimal comma, or a list.",
                    (ColumnKind.Number, $"reads {columns[i].Convert(Encoding.UTF8.GetBytes(text))}"),
                    (ColumnKind.Text, "keeps all as text"));
            }
        }
    }

    private bool IsOnlyReadBy(NumberReader reader, int column) => surveys[column][ColumnKind.Number].Survivors.SequenceEqual([reader]);

    /// <summary>In an export, each cell has its own kind, and a spreadsheet may have reformatted it.</summary>
    private Column PlanExported(ColumnSurvey survey, TableLayout layout)
    {
        if (survey[ColumnKind.Number].Caveats.HasFlag(Caveats.Shortened))
        {
            _questions.Add(AskAboutShortened(Printable.Of(survey.Name), survey[ColumnKind.Number]));
        }

        if (layout.HasOwnValues && survey[ColumnKind.Number] is { Deciding: var (text, line) } numbers
            && !numbers.Survivors.Contains(NumberReader.Point))
        {
            var name = Printable.Of(survey.Name);
            var cause = $"'{Printable.Of(text)}' (line {line}) may be a number with a decimal comma, or a list.";
            _questions.Add(Ask(name, cause, (ColumnKind.Text, "keeps all as text")) + $"{Indent}--decimal comma  reads such numbers");
        }

        var readers = Enum.GetValues<ColumnKind>().SelectMany(kind => Readers(survey[kind], Printable.Of(survey.Name)));
        return new(survey.Name, Kind: null, [.. readers]);
    }

    private Column Plan(ColumnSurvey survey, ColumnKind? stated)
    {
        var name = Printable.Of(survey.Name);
        var best = survey[stated ?? survey.Likeliest];
        var note = "";
        var mayBeText = stated is null && !best.IsCertain && best.Kind != ColumnKind.Text;
        if (mayBeText && (best.Loses || survey.IsText || (best.HasDecimalsOfVersions && !HasOnlyPlainNumbers(survey))))
        {
            note = $"  ({Word(best.Kind)}s with {TypeOption(name, best.Kind)})";
            best = survey[ColumnKind.Text];
        }
        else if (stated is null && Check(survey, best, name) is { } question)
        {
            _questions.Add(question);
        }

        note += stated is null && best.Kind == ColumnKind.Number ? DayNote(survey) : "";
        note += best.Unit is { } unit ? $"  (without '{unit}')" : "";
        note += stated == ColumnKind.Text ? "" : MissingNote(survey.Missing, best.Kind);
        return new(survey.Name, best.Kind, Readers(best, name), note);
    }

    /// <summary>Says what becomes of placeholders such as <c>NULL</c>. Among texts they stay, because <c>NA</c> may be Namibia.</summary>
    private string MissingNote(Candidate placeholders, ColumnKind kind)
    {
        if (placeholders.Count == 0)
        {
            return "";
        }

        var word = placeholders.Example.Text;
        var effectOnIds = options.Id is null ? ", which changes the ids" : "";
        return kind == ColumnKind.Text
            ? $"  ('{word}' stays text; no value with --missing {ShellWord.Quoted(word)}{effectOnIds})"
            : $"  (no value where it is '{word}')";
    }

    /// <summary>Whether every cell is a number, with the same decimal separator and all its digits.</summary>
    private static bool HasOnlyPlainNumbers(ColumnSurvey survey) =>
        survey[ColumnKind.Number] is { Survivors.Count: > 0 } numbers
        && numbers.Count == survey.Count - survey.Missing.Count
        && !numbers.Caveats.HasFlag(Caveats.Shortened);

    /// <summary>Returns a question for the user if a column may be of another kind than its likeliest one; otherwise null.</summary>
    private string? Check(ColumnSurvey survey, Candidate best, string name)
    {
        var kind = best.Kind;
        if (kind == ColumnKind.Text)
        {
            return null;
        }

        var count = survey.Count - survey.Missing.Count;
        var allAsText = (ColumnKind.Text, "keeps all as text");
        if (best.Count < count)
        {
            var stray = survey.Candidates.Where(c => c != best && c.Count > 0).Select(c => c.Example).MinBy(e => e.Line);
            if (count - best.Count == 1)
            {
                _strays.Add(stray);
            }

            var cause = $"'{stray.Text}' (line {stray.Line}) is not a {Word(kind)}, but {best.Count} of {count} are.";
            var effect = Convert(stray.Text, kind) is { } read ? $"reads {read}" : "puts such lines aside";
            var isWhole = stray.Text.Length <= Candidate.MaxExample;
            var asMissing = isWhole ? $"{Indent}--missing {ShellWord.Quoted(stray.Text)}  means that there is no value" : "";
            return Ask(name, cause, (kind, effect), allAsText) + asMissing;
        }

        if (best.Loses)
        {
            var (text, line) = best.WithCaveat;
            var cause = $"'{text}' (line {line}) is text, and others are {Word(kind)}s.";
            return Ask(name, cause, (kind, $"reads {Convert(text, kind)}"), allAsText);
        }

        var example = best.Example.Text;
        return best switch
        {
            { Unit: { } unit } when !NumberSurroundings.IsAmount(unit) || best.MayBeCodes => Ask(
                name,
                $"there is '{Printable.Of(unit)}' beside every number.",
                (kind, "leaves it out"),
                (ColumnKind.Text, $"keeps '{example}'")),
            _ when best.Caveats.HasFlag(Caveats.Shortened) => AskAboutShortened(name, best),
            { Kind: ColumnKind.Number, Survivors.Count: 0 } =>
                Ask(name, "some numbers have a decimal point, others a decimal comma.", (kind, "reads each as it is written"), allAsText),
            _ when best.Caveats.HasFlag(Caveats.ShortYear) =>
                Ask(name, $"'{example}' has no century.", (kind, $"reads {Convert(example, kind)}"), (ColumnKind.Text, "keeps it as text")),
            _ => null,
        };
    }

    /// <summary>Returns the readers of a kind. If they read a cell as different values, the first one decides.</summary>
    private IReadOnlyList<CellReader> Readers(Candidate candidate, string name)
    {
        var readers = CellReader.Of(candidate.Kind);
        if (candidate.Ambiguous is not { } example)
        {
            return readers;
        }

        var stated = candidate.Kind == ColumnKind.Number ? options.Decimal : options.Dates;
        var first = candidate.Survivors switch
        {
            [var only] => only,
            [] => stated, // the column has both forms, so other columns say nothing about it
            _ => stated ?? Convention(candidate.Kind),
        };
        if (first is null)
        {
            var cell = $"'{example.Text}' (line {example.Line})";
            var question = candidate.Kind == ColumnKind.Number
                ? $"{cell} can be read in two ways."
                    + $"{Indent}--decimal point  1.234 is a little more than 1, and 1,234 is 1234{Indent}--decimal comma  the reverse"
                : $"in {cell}, what comes first?{Indent}--dates day-first{Indent}--dates month-first";
            _questions.Add($"{name}: {question}");
        }

        return first == readers[1] ? [.. readers.Reverse()] : readers;
    }

    /// <summary>
    /// Returns the reader that fits all unambiguous columns, or null. One program wrote the file, so that reader should fit the others too.
    /// A decimal comma does not count: in a file with prices like 1,50, a device may still have written 48.137.
    /// </summary>
    private CellReader? Convention(ColumnKind kind)
    {
        var unambiguous = surveys.Select(s => s[kind]).Where(c => c.Survivors.Count == 1 && c.Unit is null);
        var readers = unambiguous.Select(c => c.Survivors[0]).Distinct().ToList();
        return readers is [var only] && only != NumberReader.Comma ? only : null;
    }

    private static string Ask(string name, string cause, params IEnumerable<(ColumnKind Kind, string Effect)> answers) =>
        $"{name}: {cause}" + string.Concat(answers.Select(a => $"{Indent}{TypeOption(name, a.Kind)}  {a.Effect}"));

    private static string AskAboutShortened(string name, Candidate numbers) => Ask(
        name,
        $"a spreadsheet seems to have shortened long numbers, such as '{numbers.Shortened.Text}' (line {numbers.Shortened.Line}). "
        + "Take their digits from the original, and save them as text in the spreadsheet, or:",
        (ColumnKind.Number, "reads the shortened numbers"));

    /// <summary>Quotes the kind with the name, because PowerShell ends an argument at its closing quote.</summary>
    private static string TypeOption(string name, ColumnKind kind) => $"--type {ShellWord.Of($"{name}={Word(kind)}")}";

    private static string Word(ColumnKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>
    /// Returns a note if the numbers of a column may be dates. Some programs save dates as numbers, so only the user can tell.
    /// </summary>
    private static string DayNote(ColumnSurvey survey)
    {
        var numbers = survey[ColumnKind.Number];
        if (survey.Likeliest != ColumnKind.Number || !survey.AreDays || numbers.Caveats != Caveats.None)
        {
            return "";
        }

        return Convert(numbers.Example.Text, ColumnKind.Date) is { } day
            ? $"  (if it is a day: {day} with {TypeOption(Printable.Of(survey.Name), ColumnKind.Date)})"
            : "";
    }

    private static string? Convert(string cell, ColumnKind kind) =>
        new Column("", kind, CellReader.Of(kind)).Convert(Encoding.UTF8.GetBytes(cell));
}
