using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace RestReplicas.Client.Objects;

/// <summary>An instruction of a method's intermediate language (ECMA-335, partition III).</summary>
/// <param name="Member">The field or method that the instruction uses; null if it uses none.</param>
internal sealed record Instruction(OpCode Code, MemberInfo? Member)
{
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>False in a native program, which has no intermediate language.</summary>
    public static bool AreAvailable => RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>The name without its variant: <c>ldc</c> for <c>ldc.i4.0</c>.</summary>
    public string Family => Code.Name!.Split('.')[0];

    /// <summary>Returns none for an abstract method.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The code is analyzed as trimming has left it.")]
    public static List<Instruction> AllOf(MethodBase method)
    {
        var instructions = new List<Instruction>();
        var ofType = method.DeclaringType!.GetGenericArguments();
        var ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
        ReadOnlySpan<byte> rest = AreAvailable ? method.GetMethodBody()?.GetILAsByteArray() : null;
        while (!rest.IsEmpty)
        {
            var code = Codes[rest[0] == TwoBytePrefix ? BinaryPrimitives.ReadInt16BigEndian(rest) : rest[0]];
            var operand = rest[code.Size..];
            var member = code.OperandType is OperandType.InlineField or OperandType.InlineMethod
                ? method.Module.ResolveMember(BinaryPrimitives.ReadInt32LittleEndian(operand), ofType, ofMethod)
                : null;
            instructions.Add(new(code, member));
            rest = operand[SizeOf(code.OperandType, operand)..];
        }

        return instructions;
    }

    /// <summary>Whether the instruction assigns the field.</summary>
    public bool Stores(FieldInfo field) => Code == OpCodes.Stfld && Member!.HasSameMetadataDefinitionAs(field);

    private static int SizeOf(OperandType type, ReadOnlySpan<byte> operand) => type switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(operand)),
        _ => 4,
    };
}
