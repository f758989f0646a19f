//! Seals all of a contact's data again with the current epoch's key, and recomputes its hashes.

use super::{ClaimHashes, Contact, RefutedValue, open, open_reference, personal_data, seal_reference};
use crate::{
    crypto::seal::{Keys, NONCE_BYTES, SealError, Sealed},
    verification::{Claim, VerifiedClaim},
};
use serde::{Deserialize, Serialize};

/// The sealed parts and hashes of a contact, with the same content as before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResealedParts {
    sealed: Sealed,
    hashes: ClaimHashes,
    refuted: Vec<RefutedValue>,
    pending_email: Option<(Sealed, ClaimHashes)>,
    references: Vec<(Claim, Sealed)>,
}

impl Contact {
    /// Whether every part is sealed with this epoch's key.
    pub fn is_sealed_with(&self, epoch: u32) -> bool {
        let references = Claim::ALL
            .iter()
            .filter_map(|claim| self.verification.verified_claim(*claim)?.reference.as_ref());
        let waiting = self.pending_email.iter().map(|waiting| &waiting.data.sealed);
        references.chain(waiting).chain([&self.sealed]).all(|sealed| sealed.epoch == epoch)
    }

    /// The same contact with the resealed parts.
    pub(crate) fn resealed(&self, parts: &ResealedParts) -> Contact {
        let mut new = self.clone();
        (new.sealed, new.hashes) = (parts.sealed.clone(), parts.hashes);
        new.refuted.clone_from(&parts.refuted);
        if let (Some(waiting), Some((sealed, values))) = (&mut new.pending_email, &parts.pending_email) {
            (waiting.data.sealed, waiting.data.hashes) = (sealed.clone(), *values);
        }
        for (claim, reference) in &parts.references {
            let verified = self.verification.verified_claim(*claim).cloned();
            new.verification.set(
                *claim,
                verified.map(|verified| VerifiedClaim { reference: Some(reference.clone()), ..verified }),
            );
        }
        new
    }
}

/// Seals a contact's parts again; `random` generates nonces. A false value that the contact no longer has keeps its hash:
/// nobody knows the value any more. It can be recognized until that key is gone.
///
/// # Errors
/// This node lacks the key of either epoch, or a part can't be decrypted.
pub fn reseal(
    keys: &Keys,
    repository: &str,
    contact: &Contact,
    mut random: impl FnMut() -> [u8; NONCE_BYTES],
) -> Result<ResealedParts, SealError> {
    let handle = &contact.handle;
    let false_now = contact.refuted_claims();

    let mut again = |sealed: &Sealed| {
        let plain = open(keys, repository, handle, sealed)?;
        let sealed = personal_data::seal(keys, repository, handle, random(), &plain)?;

        // The hashes are keyed, so they change with the epoch, too.
        let values = ClaimHashes::new(keys, sealed.epoch, &plain)?;
        Ok((sealed, values))
    };
    let (sealed, values) = again(&contact.sealed)?;
    let waiting = contact.pending_email.as_ref().map(|waiting| again(&waiting.data.sealed)).transpose()?;

    let mut references = Vec::new();
    for claim in Claim::ALL {
        if let Some(reference) =
            contact.verification.verified_claim(claim).and_then(|verified| verified.reference.as_ref())
        {
            let plain = open_reference(keys, repository, handle, reference)?;
            references.push((claim, seal_reference(keys, repository, handle, random(), &plain)?));
        }
    }

    let is_present =
        |old: &RefutedValue| false_now.has(old.claim) && old.value == contact.hashes.get(old.claim);
    let refuted = contact.refuted.iter().map(|old| match is_present(old) {
        true => RefutedValue { claim: old.claim, epoch: sealed.epoch, value: values.get(old.claim) },
        false => *old,
    });

    Ok(ResealedParts {
        refuted: refuted.collect(),
        sealed,
        hashes: values,
        pending_email: waiting,
        references,
    })
}
