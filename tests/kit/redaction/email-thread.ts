/** A pasted conversation with two people, a doubtful name, a health detail and an address. Nobody in it exists. */
export const emailThread = `You said:
Help me answer this kindly.

From: Miriam Okafor <miriam@okafor.example.org>
Subject: Thursday

Hi, my husband Daniel was diagnosed with Parkinson's in March, so we cannot host the book club. Could you ask Tevaki whether the library's room is free?

Thanks,
Miriam

ChatGPT said:
Here is a gentle reply.

> Dear Miriam, thank you for telling me. Please give **Daniel** my love. I will ask about the room today.

Keep it short, so that she does not feel that she has to answer.`
