language-name = English
text-direction = ltr
thousands-separator = ,
decimal-separator = .
