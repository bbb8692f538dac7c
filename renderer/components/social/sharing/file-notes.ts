import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import type { Text } from '../../../app/language/language.tsx'

/** Says what was and was not checked in a file. */
export const fileNote = ({ status, metadata }: Pick<SharePreview['files'][number], 'status' | 'metadata'>, text: Text): string =>
  text(status === 'unchecked' ? `redaction.file.${metadata ?? 'kept'}` : `social.file.${status}`)
