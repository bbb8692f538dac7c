import type { SharePreview } from '../../contract/api/social/share-preview.ts'

/** Further finds are treated as their list's default says, without being listed. */
export const listedFinds = { redactions: 1000, secrets: 100, personal: 400 }
export const MAX_OTHER_WORDS = 300
export const MAX_DOCUMENTS = 100

/** Whether a list is full, so that it may lack a find. */
export function fullLists({ redactions, uncertain }: Pick<SharePreview, 'redactions' | 'uncertain'>): {
  redactions: boolean
  uncertain: boolean
} {
  const personal = uncertain.filter((find) => find.personal).length
  return {
    redactions: redactions.length >= listedFinds.redactions,
    uncertain: personal >= listedFinds.personal || uncertain.length - personal >= listedFinds.secrets,
  }
}
