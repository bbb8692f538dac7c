/** Decides which imports trigger a notification. */

/** True for auto-imports of coding sessions and open chats. These repeat every minute during use, so they are not announced. */
export const isWatchedSessionImport = ({ watched, format }: { watched?: true | undefined; format: string | null }): boolean =>
  watched === true && ['claude-code', 'codex', 'gemini-cli', 'opencode', 'capture'].includes(format ?? '')
