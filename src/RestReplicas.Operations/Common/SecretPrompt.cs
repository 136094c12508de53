namespace RestReplicas.Operations.Common;

/// <summary>Reads a secret from the terminal without showing it.</summary>
internal static class SecretPrompt
{
    public static string Ask(string question)
    {
        Console.Error.Write($"{question}: ");
        var secret = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } pressed)
        {
            if (pressed.Key == ConsoleKey.Backspace)
            {
                secret.Length = Math.Max(0, secret.Length - 1);
            }
            else if (!char.IsControl(pressed.KeyChar))
            {
                secret.Append(pressed.KeyChar);
            }
        }

        Console.Error.WriteLine();
        return secret.ToString();
    }
}
