using System.ComponentModel;

namespace RestReplicas.Client.Hosting;

/// <summary>Lets the configuration's <c>Bind</c> read a <see cref="ReadConsistency"/>.</summary>
internal sealed class ConsistencyConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        value is "" ? default : ReadConsistency.Parse((string)value, nameof(ReplicaStoreOptions.Consistency));
}
