//! Every operation, and the permission that it needs. Operations without one are open to every person: the registry's
//! rules check who owns the object. The rules also decide which commands need a second person.

use super::{Context, Control, Handle};
use crate::{
    PREFIX,
    wire::{self, Failure, Kind, Operation, OperationVisitor},
};
use registry::{Backend, person::Permission};
use std::pin::Pin;

/// Starts one operation. Awaiting each in its own arm would overflow the stack of a build without optimization.
type Start<B, C> = for<'r> fn(&'r Context<B, C>, &'r [u8]) -> Running<'r>;
type Running<'r> = Pin<Box<dyn Future<Output = Result<Vec<u8>, Failure>> + Send + 'r>>;

macro_rules! operations {
    ($($operation:ident $($needs:ident)?,)*) => {
        /// Shows every operation of the API to `visitor`.
        pub fn each_operation(visitor: &mut impl OperationVisitor) {
            $(visitor.operation::<wire::$operation>();)*
            visitor.operation::<wire::ZoneExport>();
            visitor.operation::<wire::Export>();
        }

        /// Carries out the operation with this name and body.
        pub(super) async fn dispatch<B: Backend, C: Control>(
            context: Context<B, C>,
            name: &str,
            body: &[u8],
        ) -> Result<Vec<u8>, Failure> {
            let (needs, start): (&[Permission], Start<B, C>) = match name {
                $(wire::$operation::NAME => {
                    (&[$(Permission::$needs)?], |context, body| Box::pin(run::<wire::$operation, B, C>(context, body)))
                })*
                _ => {
                    let why = format!("there is no operation {PREFIX}{name}");
                    return Err(Failure::bad_request("no_such_operation", why));
                }
            };
            start(&context.needing(needs.first().copied()).await?, body).await
        }
    };
}

operations! {
    ClusterQuery ClusterRead,
    DigestQuery ClusterRead,
    ClockShow ClusterRead,
    ClockAdvance ClusterOperate,
    ClockAccept ClusterOperate,
    LeaderTransfer ClusterOperate,
    LevelRaise ClusterOperate,
    BackupCreate ClusterDrill,
    BackupQuery ClusterRead,
    DrillStart ClusterDrill,
    DrillQuery ClusterRead,
    JobsQuery ClusterRead,
    JobsDiscard ClusterOperate,
    JobsResume ClusterOperate,
    MailQuery ClusterRead,
    MailRetry ClusterOperate,
    MailTest ClusterOperate,
    MailReturned ClusterOperate,
    NodeAllocate ClusterOperate,
    NodeRemove ClusterOperate,
    NodeCertify ClusterOperate,
    KeysQuery ClusterRead,
    KeyRotate ClusterOperate,
    KeyRetire ClusterOperate,
    TldCreate RulesDraft,
    TldList RulesRead,
    TldShow RulesRead,
    TldExport RulesRead,
    TldHistory RulesRead,
    TldDiff RulesRead,
    TldPlan RulesRead,
    TldApply RulesDraft,
    TldProgress RulesRead,
    TldMark RulesDraft,
    TldUnmark RulesDraft,
    MarkList RulesRead,
    RegistrarCreate RegistrarManage,
    RegistrarUpdate RegistrarAccess,
    RegistrarList RegistrarRead,
    RegistrarShow RegistrarRead,
    RegistrarPassword RegistrarAccess,
    RegistrarSuspend RegistrarManage,
    RegistrarResume RegistrarManage,
    RegistrarMoveAll RegistrarManage,
    ZoneStatus ClusterRead,
    ZoneDecide ClusterOperate,
    ProviderAdd ClusterOperate,
    ProviderChange ClusterOperate,
    ProviderRemove ClusterOperate,
    ProviderList ClusterRead,
    DomainCreate DomainWrite,
    DomainShow DomainRead,
    DomainList DomainRead,
    DomainCount DomainRead,
    DomainUpdate DomainHold,
    DomainDelete DomainWrite,
    DomainRenew DomainWrite,
    DomainRestore DomainWrite,
    DomainMove DomainWrite,
    DomainClass AccountCredit,
    DomainTransfer DomainWrite,
    HostShow DomainRead,
    HostCreate DomainWrite,
    HostUpdate DomainWrite,
    HostDelete DomainWrite,
    ContactShow ContactReveal,
    ContactUpdate ContactWrite,
    ContactDelete ContactWrite,
    AccountList AccountRead,
    AccountSet AccountCredit,
    BillingSet AccountCredit,
    Pay AccountCredit,
    PaymentsCheck AccountCredit,
    Book AccountCredit,
    BookAll AccountCredit,
    Statement AccountRead,
    SellerShow AccountRead,
    SellerSet AccountCredit,
    MonthClose AccountCredit,
    InvoiceList AccountRead,
    InvoiceShow AccountRead,
    BooksCheck AccountRead,
    MonthCheck AccountRead,
    MoneyReport AccountRead,
    TokenCreate RulesDraft,
    TokenList RulesRead,
    TokenRemove RulesDraft,
    VerificationList VerificationRead,
    VerificationShow VerificationRead,
    VerificationJudge VerificationJudge,
    VerificationOpen VerificationJudge,
    VerificationExtend VerificationJudge,
    VerificationHold VerificationHold,
    VerificationWithdraw VerificationHold,
    VerificationDistrust VerificationHold,
    RulesShow RulesRead,
    RulesSet RulesDraft,
    HistoryQuery DomainRead,
    OutcomeQuery AuditRead,
    JournalQuery AuditRead,
    PersonAdd PersonManage,
    PersonUpdate,
    PersonPassword,
    PersonRemove PersonManage,
    PersonList PersonRead,
    PersonShow PersonRead,
    ImportTry RegistryMove,
    ImportFind RegistryMove,
    ImportZones RegistryMove,
    ImportBegin RegistryMove,
    ImportPart RegistryMove,
    ImportEnd RegistryMove,
    ImportList RegistryMove,
    DisclosureList DisclosureRead,
    DisclosureShow DisclosureRead,
    DisclosurePropose DisclosurePropose,
    DisclosureApprove DisclosureApprove,
    RequesterOpen DisclosureApprove,
    RequesterToken DisclosureApprove,
    RequesterClose DisclosureApprove,
    RequesterList DisclosureRead,
    ApprovalList,
    ApprovalShow,
    ApprovalGrant,
    ApprovalRefuse,
}

pub(super) fn read<O: Operation>(body: &[u8]) -> Result<O, Failure> {
    serde_json::from_slice(body).map_err(|e| Failure::bad_request("body", format!("{}: {e}", O::NAME)))
}

async fn run<O: Handle<B, C>, B: Backend, C: Control>(
    context: &Context<B, C>,
    body: &[u8],
) -> Result<Vec<u8>, Failure> {
    let reply = read::<O>(body)?.handle(context).await?;
    serde_json::to_vec(&reply).map_err(|e| Failure::new(Kind::Internal, "internal", e.to_string()))
}
