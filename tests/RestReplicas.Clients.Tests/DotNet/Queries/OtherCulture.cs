namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Makes up a culture, because the tests run without the data of real ones.</summary>
internal static class OtherCulture
{
    /// <summary>Has the decimal comma of German, the minus of Swedish and the time separator of Finnish.</summary>
    public static CultureInfo Create()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        culture.NumberFormat.NumberGroupSeparator = ".";
        culture.NumberFormat.NegativeSign = "\u2212";
        culture.DateTimeFormat.DateSeparator = ".";
        culture.DateTimeFormat.TimeSeparator = ".";
        return culture;
    }
}
