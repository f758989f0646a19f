language-name = Nederlands
text-direction = ltr
thousands-separator = .
decimal-separator = ,
