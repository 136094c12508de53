using Spectre.Console;

namespace RestReplicas.Operations.Common;

/// <summary>Reads a secret from the terminal without showing it. The question goes to the standard error.</summary>
internal static class SecretPrompt
{
    public static Task<string> Ask(string question, CancellationToken stop)
    {
        // By default, Spectre.Console refuses to ask if the standard output is redirected, or if a variable names a CI system.
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(Console.Error),
            Interactive = InteractionSupport.Yes,
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
        });
        return new TextPrompt<string>($"{Markup.Escape(question)}:").Secret(mask: null).AllowEmpty().ShowAsync(console, stop);
    }
}
