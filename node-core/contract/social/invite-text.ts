/** Finds an invite link in pasted text, such as a whole chat message. */
const LINK = /(?:vivim:\/\/invite\/|(https?:\/\/[\w.:[\]-]{1,260})\/invite\/[\w.-]{1,30}#)([\w-]*)/

export const MAX_PASTED_LENGTH = 50_000

/** `origin` is present for the link to an invite page. */
export function findInvite(text: string): { link: string; origin: string | undefined; payload: string } | undefined {
  const [link, origin, payload = ''] = LINK.exec(text) ?? []
  return link === undefined ? undefined : { link, origin, payload }
}
