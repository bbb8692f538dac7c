/** Some services use a summary or the first prompt as the title. Such a title is set smaller, and cut after three lines. */
export const isLongTitle = (title: string): boolean => title.length > 60
