using RestReplicas.Common;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace RestReplicas.Operations.Common;

/// <summary>Shows messages and, on a terminal, a progress bar below them, with the rate and the time left.</summary>
internal static class ProgressBar
{
    private static volatile IAnsiConsole? _shown;

    /// <param name="total">Returns the total amount. Called repeatedly, because it may become known later.</param>
    /// <param name="done">Returns the amount that is done. Called several times a second.</param>
    public static async Task Show(string what, Func<long> total, Func<long> done, Task running)
    {
        if (Console.IsErrorRedirected)
        {
            await running;
            return;
        }

        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        _shown = console;
        await console.Progress().AutoClear(true)
            .Columns(
                new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RateColumn(), new RemainingTimeColumn())
            .StartAsync(async context =>
            {
                var task = context.AddTask(Markup.Escape(what));
                while (!await running.EndsWithin(TimeSpan.FromMilliseconds(100)))
                {
                    task.MaxValue = Math.Max(1, total());
                    task.Value = done();
                }
            });
        _shown = null;
        await running;
    }

    /// <summary>Writes a line to standard error, above the bar if there is one.</summary>
    public static void Say(string line)
    {
        var safe = Printable.Lines(line);
        if (_shown is { } console)
        {
            console.WriteLine(safe);
        }
        else
        {
            Console.Error.WriteLine(safe);
        }
    }

    private sealed class RateColumn : ProgressColumn
    {
        public override IRenderable Render(RenderOptions options, ProgressTask task, TimeSpan deltaTime) =>
            new Text($"{task.Value:N0}, {task.Speed ?? 0:N0}/s");
    }
}
