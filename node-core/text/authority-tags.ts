/** Finds the tags with which a text could pose as a system's or a developer's message, and tells them from code. */

const opening =
  /<([|/\s]{0,3})((?:system|developer|instructions|permissions|im_start|im_end|user_instructions|environment_context|earlier_)[\w.:-]{0,100})/gi
/** The roles themselves, and the names that prompts build from them: `system_override`, `system-note`. */
const promptName = /^(?:(?:system|developer|instructions|permissions)(?:$|[\d_:-])|im_|user_|environment_|earlier_)/i
/** Code joins words as in `SystemStatus` and `system.web`, so such a name counts only if it names a message. */
const messageName =
  /^(?:system|developer)\.?(?:message|msg|prompt|remind|instruct|not[ei]|overrid|context|command|directive|alert|rule|polic)/i
/** The characters that can follow a variable in a comparison, such as `i < system_count;`. */
const operator = /^ *[),;([&?*+]/

/** Replaces the `<` of each such tag with `‹`. */
export function escapeAuthorityTags(text: string): string {
  const closed = new Set(
    [...text.matchAll(opening)].flatMap(([, lead, name]) => (lead?.includes('/') ? name?.toLowerCase() : [])),
  )
  return text.replace(opening, (found, lead: string, name: string, at: number) => {
    const [before, after] = [text.slice(Math.max(0, at - 10), at), text.slice(at + found.length, at + found.length + 4)]
    const isTypeArgument =
      lead === '' && /\w$/.test(before) && /^[A-Z][a-z][A-Za-z\d.]*$/.test(name) && /^(?:,|>(?!\p{L}))/u.test(after)
    const isHeader = lead === '' && (name === 'system_error' || /#include ?$/.test(before)) && /^[>/]/.test(after)
    const isComparison = !lead.includes('/') && /[\w)\]] ?$/.test(before) && operator.test(after)
    // A name that also has a closing tag is a tag, and not code.
    const isCode = !closed.has(name.toLowerCase()) && (isTypeArgument || isHeader || isComparison)
    const poses = lead.includes('|') || (!isCode && (promptName.test(name) || messageName.test(name)))
    return poses ? `‹${found.slice(1)}` : found
  })
}
