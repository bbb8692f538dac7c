/** A title without the marks of inline code, and without U+FFFC, which fonts draw as a box. A cut title may lack a closing mark. */
export const shownTitle = (title: string): string =>
  title
    .replace(/`+([^`]+)(?:`+|(?<=…)$)/g, '$1')
    .replaceAll('\ufffc', '')
    .trim() || title
