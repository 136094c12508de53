using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration.Loading;

public sealed class PrintableConsoleFormatterTests
{
    /// <summary>What others wrote stands in entries: names in certificates, paths, messages of servers.</summary>
    [Theory]
    [InlineData(ConsoleFormatterNames.Simple)]
    [InlineData(ConsoleFormatterNames.Systemd)]
    public void Control_characters_in_console_log_entries_are_escaped(string name)
    {
        var text = Write(name, "CN=\u001b[31mred\a\u202etxt.exe\u009b2J\tend", new InvalidOperationException("because of \u001b]0;title\a"));

        Assert.Contains("CN=\\u001b[31mred\\u0007\\u202etxt.exe\\u009b2J\tend", text, StringComparison.Ordinal);
        Assert.Contains("because of \\u001b]0;title\\u0007", text, StringComparison.Ordinal);
        Assert.DoesNotContain(text, c => char.IsControl(c) && c is not ('\t' or '\n' or '\r'));
    }

    [Fact]
    public void Marks_of_direction_are_escaped_in_the_log_but_not_in_other_output()
    {
        const string Marks = "\u061c\u200e\u200f";

        Assert.Contains(@"\u061c\u200e\u200f", Write(ConsoleFormatterNames.Simple, Marks, exception: null), StringComparison.Ordinal);
        Assert.Equal(Marks, Printable.Lines(Marks));
    }

    [Fact]
    public void A_line_end_of_Windows_leaves_no_carriage_return_within_a_single_line() =>
        Assert.DoesNotContain('\r', Write(ConsoleFormatterNames.Simple, "one\r\ntwo", exception: null).TrimEnd());

    [Theory]
    [InlineData(ConsoleFormatterNames.Simple, true)]
    [InlineData(ConsoleFormatterNames.Simple, false)]
    [InlineData(ConsoleFormatterNames.Systemd, true)]
    public void Log_entries_without_control_characters_are_written_as_by_the_standard_formatter(string name, bool singleLine)
    {
        foreach (var (message, exception) in ((string, Exception?)[])[("one\ntwo", null), ("Größe 3 µs", new InvalidOperationException("why")), ("", new InvalidOperationException("why"))])
        {
            Assert.Equal(Write(name, message, exception, singleLine, printable: false), Write(name, message, exception, singleLine));
        }
    }

    private static string Write(string name, string message, Exception? exception, bool singleLine = true, bool printable = true)
    {
        var services = new ServiceCollection();
        services.AddLogging(logging => logging.AddSimpleConsole(options => (options.SingleLine, options.ColorBehavior) = (singleLine, LoggerColorBehavior.Disabled)));
        if (printable)
        {
            PrintableConsoleFormatter.Add(services);
        }

        var provider = services.BuildServiceProvider();
        using var output = new StringWriter();
        var formatter = provider.GetServices<ConsoleFormatter>().First(f => f.Name == name); // as the console does
        provider.Dispose(); // a node may log its first line after that
        formatter.Write(new LogEntry<string>(LogLevel.Warning, "category", 7, message, exception, (state, _) => state), null, output);
        return output.ToString();
    }
}
