-- For wrk: each request has a session key of 32 bytes. The arguments are a prefix of 16 characters, the order of the numbers after it
-- ("rising" from the next argument on, or "random" below it), and the longest pause of a connection in milliseconds.
local start, rising, number

function init(args)
  start = "GET " .. wrk.path .. " HTTP/1.1\r\nHost: bench\r\nX-Session: " .. args[1]
  rising = args[2] == "rising"
  number = tonumber(args[3])
  math.randomseed(os.time() + tonumber(wrk.port))
  local longest = tonumber(args[4])
  if longest == 0 then
    delay = nil
  else
    delay = function() return math.random(0, longest) end
  end
end

function delay()
  return 0
end

function request()
  if rising then
    number = number + 1
  end
  return string.format("%s%016d\r\n\r\n", start, rising and number or math.random(number))
end

function done(summary, latency)
  io.write(string.format("longest %d us\n", latency.max))
end
