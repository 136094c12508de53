namespace RestReplicas.Configuration.Loading;

/// <summary>
/// All sections of the configuration, by their names. They are read and checked together before anything starts, so that one start reports
/// every error. <c>appsettings.json</c> explains each setting to operators, with its range and default.
/// </summary>
public sealed record Settings(
    NodeOptions Node,
    ClusterOptions Cluster,
    ReplicationOptions Replication,
    LeaseOptions Lease,
    StorageOptions Storage,
    HistoryOptions History,
    BackupOptions Backups,
    DocumentOptions Documents,
    ReadOptions Reads,
    WriteOptions Writes,
    SessionCookieOptions Sessions,
    ChangeOptions Changes,
    AccessOptions Access,
    TlsOptions Tls,
    LimitOptions Limits,
    TracingOptions Traces)
{
    /// <summary>Throws <see cref="StartupException"/> with one line for each error; the line begins with the setting's key.</summary>
    /// <param name="arguments">The command line. The configuration contains the arguments that could be parsed.</param>
    public static Settings Read(IConfiguration configuration, params string[] arguments)
    {
        var reader = new SettingsReader(SettingsReader.WithoutLineEnds(configuration));
        var constructor = typeof(Settings).GetConstructors().Single();
        var sections = constructor.GetParameters().Select(section => reader.Section(section.ParameterType, section.Name!));
        var settings = (Settings)constructor.Invoke([.. sections]);
        var backupCopies = settings.Backups is { To: not null, KeyFile: not null } ? 2 : 1;
        settings = settings with { Storage = settings.Storage with { History = settings.History, BackupCopies = backupCopies } };
        reader.FindMisspelledSections();

        // Report only the first error of each key: an invalid value may also break a rule between settings.
        string[] ofName = DerivedSettings.ExplainMissingName(configuration) is { } reason ? [reason] : [];
        var ofSettings = ofName.Concat(reader.Errors).Concat(SettingsValidator.Check(settings)).DistinctBy(error => error.Split(' ')[0]);
        List<string> errors = [.. CommandLineValidator.FindErrors(arguments), .. ofSettings];
        return errors.Count == 0 ? settings : throw new StartupException(string.Join(Environment.NewLine, errors));
    }
}
