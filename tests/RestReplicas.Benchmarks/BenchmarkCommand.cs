using System.CommandLine;

namespace RestReplicas.Benchmarks;

/// <summary>A command that ends in order, however it ends.</summary>
internal sealed class BenchmarkCommand(string name, string description, string examples) : Command(name, description)
{
    public string Examples => examples;

    public Option<T> Takes<T>(Option<T> option)
    {
        Add(option);
        return option;
    }

    public Option<int> Number(string name, string description, int least, int most, int usual)
    {
        var option = new Option<int>(name)
        {
            Description = $"{description}, {least} to {most}",
            HelpName = "N",
            DefaultValueFactory = _ => usual,
        };
        option.Validators.Add(r =>
        {
            if (r.Tokens is [var token]
                && (!int.TryParse(token.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var n) || n < least || n > most))
            {
                r.AddError($"{name} takes a whole number from {least} to {most}, not '{token.Value}'.");
            }
        });
        return Takes(option);
    }

    /// <summary>Whole numbers, with commas between them.</summary>
    public Option<IReadOnlyList<int>> Numbers(string name, string description, int least, int most, IReadOnlyList<int> usual) =>
        Takes(new Option<IReadOnlyList<int>>(name)
        {
            Description = $"{description}, with commas between them, each {least} to {most}",
            HelpName = "N,N",
            DefaultValueFactory = _ => usual,
            CustomParser = result =>
            {
                List<int> numbers = [];
                foreach (var text in result.Tokens.SelectMany(token => token.Value.Split(',')))
                {
                    var isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
                    if (!isNumber || number < least || number > most)
                    {
                        result.AddError($"{name} takes whole numbers from {least} to {most}, not '{text}'.");
                    }

                    numbers.Add(number);
                }

                return numbers;
            },
        });

    public Option<FileInfo> Beside() =>
        Takes(new Option<FileInfo>("--beside") { Description = "RestReplicas.dll of another build" }.AcceptExistingOnly());

    /// <summary>Some of what there is, by their words. Null: none is named, which stands for all.</summary>
    /// <param name="group">Returns a second word, which several items share.</param>
    public Option<IReadOnlyList<T>?> Only<T>(
        string description, string helpName, IReadOnlyList<T> all, Func<T, string> word, Func<T, string>? group = null)
    {
        var groupOf = group ?? word;
        var known = all.Select(word).Union(all.Select(groupOf)).ToList();
        var words = string.Join(", ", known);
        return Takes(new Option<IReadOnlyList<T>?>("--only")
        {
            Description = $"{description}, with commas between them: {words} [default: all]",
            HelpName = helpName,
            CustomParser = r =>
            {
                var asked = r.Tokens.SelectMany(t => t.Value.Split(',')).ToList();
                foreach (var unknown in asked.Except(known))
                {
                    r.AddError($"--only takes {words}, not '{unknown}'.");
                }

                return [.. all.Where(one => asked.Contains(word(one)) || asked.Contains(groupOf(one)))];
            },
        });
    }

    public Option<bool> WithoutEtcd() => Takes(new Option<bool>("--without-etcd") { Description = "Leave out etcd" });

    /// <param name="run">It is given the folder of <c>--out</c>, which every benchmark takes.</param>
    public Command Runs(Func<ParseResult, string, CancellationToken, Task> run)
    {
        var folder = Takes(new Option<string>("--out")
        {
            Description = "The folder for tables, pictures and logs",
            HelpName = "FOLDER",
            DefaultValueFactory = _ => CommandLine.Artifacts,
        });
        SetAction(async (parsed, cancelled) =>
        {
            try
            {
                await Machine.WaitUntilIdle(cancelled);
                await run(parsed, Path.GetFullPath(parsed.GetValue(folder)!), cancelled);
                return 0;
            }
            catch (OperationCanceledException) when (cancelled.IsCancellationRequested)
            {
                Console.Error.WriteLine("Stopped. All processes are ended.");
                return 130;
            }
            catch (Exception error) when (error is Refusal or Xunit.Sdk.XunitException or TimeoutException)
            {
                Console.Error.WriteLine(error.Message);
                return 1;
            }
        });
        return this;
    }
}
