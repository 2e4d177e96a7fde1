//! Recognizes a template in the other chunks of its log.
//!
//! Each chunk has its own copy of a template, with other offsets for the names. A template's
//! *signature* consists of its tokens, with the names in place of these offsets. Templates with one
//! signature expand alike. Their GUIDs cannot show that, because a copy may be damaged or forged.

use super::{
    ATTRIBUTE, Budget, CLOSE_EMPTY_TAG, CLOSE_START_TAG, ChunkCursor, END_OF_STREAM, END_TAG,
    ENTITY_REFERENCE, FRAGMENT_HEADER, HAS_MORE, OPEN_START_TAG, OPTIONAL_SUBSTITUTION,
    SUBSTITUTION, TEXT,
};

/// Returns the signature of a template, unless it is corrupt or has an unusual token.
pub(super) fn signature(mut template: ChunkCursor<'_>, budget: &Budget) -> Option<Vec<u8>> {
    let mut signature = Vec::new();
    while let Some(token) = template.u8() {
        let start = signature.len();
        signature.push(token);

        let data = match token & !HAS_MORE {
            END_OF_STREAM => break,
            CLOSE_START_TAG | CLOSE_EMPTY_TAG | END_TAG => &[],
            FRAGMENT_HEADER | SUBSTITUTION | OPTIONAL_SUBSTITUTION => template.take(3)?,
            ATTRIBUTE | ENTITY_REFERENCE => template.name()?,
            OPEN_START_TAG => {
                template.take(6)?; // Dependency identifier, and size of the element.
                let name = template.name()?;
                if token & HAS_MORE != 0 {
                    template.u32()?; // Size of the attributes.
                }
                name
            }
            TEXT => {
                signature.push(template.u8()?); // Type of the text.
                template.raw_text()?
            }
            _ => return None,
        };

        signature.extend_from_slice(&u16::try_from(data.len()).ok()?.to_le_bytes());
        signature.extend_from_slice(data);
        budget.charge(signature.len() - start)?;
    }
    Some(signature)
}
