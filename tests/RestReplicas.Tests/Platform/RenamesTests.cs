namespace RestReplicas.Tests.Platform;

public sealed class RenamesTests : FolderTest
{
    private const int SharingViolation = unchecked((int)0x80070020);

    private readonly List<int> _pauses = [];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rename_is_retried_until_another_program_has_closed_the_file(bool holdsSource)
    {
        // Windows reports an open source as a sharing violation, and an open target as denied access.
        Exception refusal = holdsSource ? new IOException("in use", SharingViolation) : new UnauthorizedAccessException();
        var attempts = 0;

        Renames.Retry(RefuseThreeTimes, _pauses.Add);

        Assert.Equal(4, attempts);
        Assert.Equal(3, _pauses.Count);

        void RefuseThreeTimes()
        {
            if (++attempts <= 3)
            {
                throw refusal;
            }
        }
    }

    [Fact]
    public void A_rename_that_stays_refused_fails_with_the_system_s_error_after_about_two_seconds()
    {
        var refusal = new IOException("in use", SharingViolation);

        Assert.Same(refusal, Assert.Throws<IOException>(() => Renames.Retry(() => throw refusal, _pauses.Add)));

        Assert.InRange(_pauses.Sum(), 1900, 2100);
    }

    [Fact]
    public void A_rename_of_a_missing_file_fails_without_a_retry()
    {
        var missing = Path.Combine(Folder, "missing");

        Assert.Throws<FileNotFoundException>(() => Renames.Retry(() => File.Move(missing, $"{missing}.new"), _pauses.Add));

        Assert.Empty(_pauses);
    }

    /// <summary>Only on Windows does the open file refuse the first attempt.</summary>
    [Fact]
    public void A_file_that_a_scanner_has_open_is_renamed_once_the_scanner_has_closed_it()
    {
        var path = Path.Combine(Folder, "current");
        File.WriteAllText(path, "old");
        File.WriteAllText($"{path}.new", "new");
        using var scanner = File.OpenRead(path);

        Renames.Retry(() => File.Move($"{path}.new", path, overwrite: true), pause: _ => scanner.Dispose());

        Assert.Equal("new", File.ReadAllText(path));
    }
}
