<?xml version="1.0" encoding="utf-8"?>
<!-- https://learn.microsoft.com/dotnet/fundamentals/package-validation/diagnostic-ids -->
<Suppressions xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xmlns:xsd="http://www.w3.org/2001/XMLSchema">
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:RestReplicas.Client.ListQuery.op_Implicit(System.String)~RestReplicas.Client.ListQuery</Target>
    <Left>lib/net11.0/RestReplicas.Client.dll</Left>
    <Right>lib/net11.0/RestReplicas.Client.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:RestReplicas.Client.RestoreResult.get_MayBeIncomplete</Target>
    <Left>lib/net11.0/RestReplicas.Client.dll</Left>
    <Right>lib/net11.0/RestReplicas.Client.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:RestReplicas.Client.RestoreResult.set_MayBeIncomplete(System.Boolean)</Target>
    <Left>lib/net11.0/RestReplicas.Client.dll</Left>
    <Right>lib/net11.0/RestReplicas.Client.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>