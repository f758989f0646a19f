//! Every operation, and the permission that it needs. Operations without one are open to every user: the registry's
//! rules check who owns the object. The rules also decide which commands need a second user.

use super::{Context, Handle, NodeControl};
use crate::{
    PREFIX,
    wire::{self, ApiError, ApiErrorKind, Operation, OperationVisitor},
};
use registry::{Backend, auth::Permission};
use std::pin::Pin;

/// Starts one operation. Awaiting each in its own arm would overflow the stack of a build without optimization.
type Start<B, C> = for<'r> fn(&'r Context<B, C>, &'r [u8]) -> Running<'r>;
type Running<'r> = Pin<Box<dyn Future<Output = Result<Vec<u8>, ApiError>> + Send + 'r>>;

macro_rules! operations {
    ($($operation:ident $($needs:ident)?,)*) => {
        /// Shows every operation of the API to `visitor`.
        pub fn each_operation(visitor: &mut impl OperationVisitor) {
            $(visitor.operation::<wire::$operation>();)*
            visitor.operation::<wire::ExportZone>();
            visitor.operation::<wire::ExportRegistry>();
        }

        /// Carries out the operation with this name and body.
        pub(super) async fn dispatch<B: Backend, C: NodeControl>(
            context: Context<B, C>,
            name: &str,
            body: &[u8],
        ) -> Result<Vec<u8>, ApiError> {
            let (needs, start): (&[Permission], Start<B, C>) = match name {
                $(wire::$operation::NAME => {
                    (&[$(Permission::$needs)?], |context, body| Box::pin(run::<wire::$operation, B, C>(context, body)))
                })*
                _ => {
                    let why = format!("there is no operation {PREFIX}{name}");
                    return Err(ApiError::bad_request("no_such_operation", why));
                }
            };
            start(&context.requiring(needs.first().copied()).await?, body).await
        }
    };
}

operations! {
    ShowClusterStatus ClusterRead,
    CompareDigests ClusterRead,
    ShowClock ClusterRead,
    AdvanceClock ClusterOperate,
    AcceptClock ClusterOperate,
    TransferLeader ClusterOperate,
    RaiseFeatureLevel ClusterOperate,
    CreateBackup ClusterDrill,
    ShowBackupStatus ClusterRead,
    StartDrill ClusterDrill,
    ShowDrill ClusterRead,
    ShowJobs ClusterRead,
    DiscardHeldEffects ClusterOperate,
    ResumeJobs ClusterOperate,
    ShowMailQueue ClusterRead,
    RetryMail ClusterOperate,
    SendTestMail ClusterOperate,
    ReportBounce ClusterOperate,
    AllocateNode ClusterOperate,
    RemoveNode ClusterOperate,
    CertifyNode ClusterOperate,
    ListKeys ClusterRead,
    RotateKey ClusterOperate,
    RetireKey ClusterOperate,
    CreateTld RulesDraft,
    ListTlds RulesRead,
    ShowTld RulesRead,
    ExportPolicy RulesRead,
    ListPolicyVersions RulesRead,
    DiffPolicy RulesRead,
    PlanPolicy RulesRead,
    ApplyPolicy RulesDraft,
    ShowListProgress RulesRead,
    ReserveLabels RulesDraft,
    ReleaseLabels RulesDraft,
    ListLabels RulesRead,
    CreateRegistrar RegistrarManage,
    UpdateRegistrar RegistrarAccess,
    ListRegistrars RegistrarRead,
    ShowRegistrar RegistrarRead,
    SetRegistrarPassword RegistrarAccess,
    SuspendRegistrar RegistrarManage,
    ResumeRegistrar RegistrarManage,
    MovePortfolio RegistrarManage,
    ListZones ClusterRead,
    DecideZone ClusterOperate,
    AddProvider ClusterOperate,
    UpdateProvider ClusterOperate,
    RemoveProvider ClusterOperate,
    ListProviders ClusterRead,
    CreateDomain DomainWrite,
    ShowDomain DomainRead,
    ListDomains DomainRead,
    CountDomains DomainRead,
    UpdateDomain DomainHold,
    DeleteDomain DomainWrite,
    RenewDomain DomainWrite,
    RestoreDomain DomainWrite,
    MoveDomain DomainWrite,
    SetPriceClass AccountCredit,
    DecideTransfer DomainWrite,
    ShowHost DomainRead,
    CreateHost DomainWrite,
    UpdateHost DomainWrite,
    DeleteHost DomainWrite,
    RevealContact ContactReveal,
    UpdateContact ContactWrite,
    DeleteContact ContactWrite,
    ListAccounts AccountRead,
    SetAccount AccountCredit,
    SetBillingProfile AccountCredit,
    PostPayment AccountCredit,
    CheckPayments AccountCredit,
    PostEntry AccountCredit,
    PostEntries AccountCredit,
    ShowStatement AccountRead,
    ShowSeller AccountRead,
    SetSeller AccountCredit,
    CloseMonth AccountCredit,
    ListInvoices AccountRead,
    ShowInvoice AccountRead,
    ReconcileLedger AccountRead,
    ReconcileMonth AccountRead,
    ShowReport AccountRead,
    CreateToken RulesDraft,
    ListTokens RulesRead,
    RemoveToken RulesDraft,
    ListCases VerificationRead,
    ShowVerification VerificationRead,
    ReviewClaims VerificationJudge,
    OpenCase VerificationJudge,
    ExtendCase VerificationJudge,
    HoldCase VerificationHold,
    WithdrawCase VerificationHold,
    RevokeRegistrarAttestations VerificationHold,
    ShowSettings RulesRead,
    UpdateSettings RulesDraft,
    ShowHistory DomainRead,
    FindOutcome AuditRead,
    SearchJournal AuditRead,
    AddUser UserManage,
    UpdateUser,
    SetUserCredentials,
    RemoveUser UserManage,
    ListUsers UserRead,
    ShowUser UserRead,
    DryRunImport RegistryMove,
    FindExisting RegistryMove,
    ListImportTlds RegistryMove,
    BeginImport RegistryMove,
    SendImportBatch RegistryMove,
    FinishImport RegistryMove,
    ListImports RegistryMove,
    ListDisclosures DisclosureRead,
    ShowDisclosure DisclosureRead,
    ProposeDisclosure DisclosurePropose,
    ApproveDisclosure DisclosureApprove,
    OpenRequesterAccount DisclosureApprove,
    SetRequesterToken DisclosureApprove,
    CloseRequesterAccount DisclosureApprove,
    ListRequesterAccounts DisclosureRead,
    ListApprovals,
    ShowApproval,
    GrantApproval,
    RejectApproval,
}

pub(super) fn decode<O: Operation>(body: &[u8]) -> Result<O, ApiError> {
    serde_json::from_slice(body).map_err(|e| ApiError::bad_request("body", format!("{}: {e}", O::NAME)))
}

async fn run<O: Handle<B, C>, B: Backend, C: NodeControl>(
    context: &Context<B, C>,
    body: &[u8],
) -> Result<Vec<u8>, ApiError> {
    let reply = decode::<O>(body)?.handle(context).await?;
    serde_json::to_vec(&reply).map_err(|e| ApiError::new(ApiErrorKind::Internal, "internal", e.to_string()))
}
